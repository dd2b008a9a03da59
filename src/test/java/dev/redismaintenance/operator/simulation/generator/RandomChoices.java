package dev.redismaintenance.operator.simulation.generator;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * Makes the random choices of a case. All choices are made before the case runs, so the run with the operator and the
 * run without the operator get the same choices.
 */
final class RandomChoices {
    private final Random random;

    RandomChoices(long seed) {
        // the first numbers of java.util.Random are alike for neighbouring seeds
        random = new Random(new Random(seed).nextLong());
    }

    /**
     * Returns a separate random generator for one part of a case. A choice that is later added to this part then does
     * not change what the same seed generates in the other parts.
     */
    RandomChoices part() {
        return new RandomChoices(random.nextLong());
    }

    Random random() {
        return new Random(random.nextLong());
    }

    boolean oneIn(int n) {
        return random.nextInt(n) == 0;
    }

    /** Returns a random number from {@code least} to {@code most}, both inclusive. */
    int between(int least, int most) {
        return least + random.nextInt(most - least + 1);
    }

    <T> T any(List<T> all) {
        return all.get(random.nextInt(all.size()));
    }

    <T> List<T> shuffled(List<T> all) {
        List<T> copy = new ArrayList<>(all);
        Collections.shuffle(copy, random);
        return copy;
    }
}
