package dev.redismaintenance.operator.simulation.generator;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Random choices. All are made before a case runs, so the runs with and without the operator get the same ones. */
final class Dice {
    private final Random random;

    Dice(long seed) {
        // the first numbers of java.util.Random are alike for neighbouring seeds
        random = new Random(new Random(seed).nextLong());
    }

    /** Returns dice for one part of a case. A new choice in that part then leaves the other parts of a seed as they are. */
    Dice part() {
        return new Dice(random.nextLong());
    }

    Random random() {
        return new Random(random.nextLong());
    }

    boolean oneIn(int n) {
        return random.nextInt(n) == 0;
    }

    /** Both limits are possible. */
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
