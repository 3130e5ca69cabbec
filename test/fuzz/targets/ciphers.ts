// Damages the encrypted objects of a backup and their names, and mistypes its keys.
//
// Only the very bytes that were written may open, and only under their own name and key.
import assert from 'node:assert/strict';
import { backupKeys, derive, ID_BYTES } from '../../../src/adapters/buckets/backup-key.ts';
import { decryptName, decryptObject, encryptName, encryptObject } from '../../../src/adapters/buckets/cipher.ts';
import { DamagedObject } from '../../../src/adapters/buckets/object-store.ts';
import { StartError } from '../../../src/adapters/node/start-error.ts';
import type { Random } from '../../../src/base/random.ts';
import { anyOf, spoiledBytes } from '../../support/odd-values.ts';
import { damaged } from '../byte-sample.ts';
import { mutatedText } from '../mutated-text.ts';
import { type Draw, judge, type Verdict } from '../target.ts';

const TEXTS = [1, 2].map((fill) => {
  const secret = Buffer.alloc(32, fill);
  return `bmb1_${derive(secret, 'id', '', ID_BYTES).toString('hex')}_${secret.toString('hex')}`;
});
const KEYS = backupKeys(TEXTS.join());
const [KEY = assert.fail()] = KEYS;
const [FOLDER, NAME] = ['files/code/', 'first-7.json'];

export const draw: Draw = (random) => () => anyOf(random, [openObject, openObject, openName, readKeys])(random);

/** The salt differs from run to run. */
function openObject(random: Random): Verdict {
  const plain = Buffer.alloc(anyOf(random, [0, 1, 16, 700]), 'state');
  const valid = encryptObject(KEY, NAME, plain);
  const stored = anyOf(random, [damaged, spoiledBytes, () => valid])(valid, random);
  const [key, name] = [anyOf(random, [KEY, ...KEYS]), random.chance(1, 5) ? mutatedText(NAME, random) : NAME];
  return judge(
    () => decryptObject(key, name, stored),
    (opened) => assert.deepEqual([opened, Buffer.from(stored), key, name], [plain, valid, KEY, NAME]),
    [DamagedObject],
  );
}

function openName(random: Random): Verdict {
  const valid = encryptName(KEY, FOLDER, NAME);
  const flipped = Buffer.from(damaged(Buffer.from(valid, 'hex'), random)).toString('hex');
  const stored = anyOf(random, [valid, flipped, mutatedText(valid, random)]);
  const folder = anyOf(random, [FOLDER, FOLDER, 'files/timelines/']);
  const name = decryptName(KEY, folder, stored);
  if (name === undefined) return 'refused';
  assert.deepEqual([name, stored, folder], [NAME, valid, FOLDER]);
  return 'taken';
}

function readKeys(random: Random): Verdict {
  const text = mutatedText(TEXTS.join(anyOf(random, [',', ' , '])), random);
  return judge(
    () => backupKeys(text),
    (keys) => assert.ok(keys.every(({ secret }) => KEYS.some((known) => Buffer.compare(known.secret, secret) === 0))),
    [StartError],
  );
}
