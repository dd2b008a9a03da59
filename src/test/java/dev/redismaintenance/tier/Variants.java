package dev.redismaintenance.tier;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.provider.AnnotationBasedArgumentsProvider;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;

/** The arguments of a parameterized test, usually servers. The short tier takes the first, and {@code make test-all} takes all. */
@ArgumentsSource(Variants.Provider.class)
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface Variants {
    /** One string for each variant, with commas between its arguments. */
    String[] value();

    /** The number of variants that the short tier runs. */
    int inShortTier() default 1;

    final class Provider extends AnnotationBasedArgumentsProvider<Variants> {
        @Override
        protected Stream<Arguments> provideArguments(
                ParameterDeclarations parameters, ExtensionContext context, Variants variants) {
            return Tier.current().select(List.of(variants.value()), variants.inShortTier()).stream()
                    .map(variant -> Arguments.of((Object[]) variant.split(", ")));
        }
    }
}
