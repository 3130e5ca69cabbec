// Runs the cheapest test of the example game by day. At night, `new.test.ts` runs all of them in a new project.
import '../../examples/quest/tests/town.test.ts';
