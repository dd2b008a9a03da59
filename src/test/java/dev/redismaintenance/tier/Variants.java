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

/**
 * Lists the arguments of a parameterized test, usually server versions. By default, {@code make test} runs only the
 * first entry, and {@code make test-all} runs all.
 */
@ArgumentsSource(Variants.Provider.class)
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
public @interface Variants {
    /** One string for each variant, with commas between its arguments. */
    String[] value();

    /** How many of the entries {@code make test} and {@code make test-fast} run. */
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
