// Every law for every type, on 400 drawn scripts each; at night on 10,000.
import test from 'node:test';
import { untilNight } from '../../support/nightly.ts';
import { SOUND } from './history.ts';
import { type LawName, LAWS, uphold } from './laws.ts';
import { SUBJECTS } from './subjects.ts';

const cases = untilNight === false ? 10_000 : 400;

for (const subject of SUBJECTS) {
  test(`${subject.name} keeps all laws of convergent types`, async () => {
    await uphold(Object.keys(LAWS) as LawName[], subject, SOUND, cases);
  });
}
