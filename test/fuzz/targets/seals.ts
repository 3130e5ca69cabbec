// Mutates texts that a signature or a secret protects, and small files under a checksum.
//
// A changed input gives the same value as before, or none.
import assert from 'node:assert/strict';
import type { IncomingMessage } from 'node:http';
import { encodePart, indexLines, searchPart } from '../../../src/adapters/node/audit/line-index-part.ts';
import { ConsoleCookie } from '../../../src/adapters/node/http/console-cookie.ts';
import { openSecrets } from '../../../src/adapters/node/keys/secrets.ts';
import { fromBase64Url, toBase64Url } from '../../../src/base/base64url.ts';
import { joined } from '../../../src/base/bytes.ts';
import { readable } from '../../../src/base/errors.ts';
import { KEY_BYTES } from '../../../src/base/keyed-hash.ts';
import type { Random } from '../../../src/base/random.ts';
import { Sessions } from '../../../src/host/console/sessions.ts';
import { reachedBatch, recordReach } from '../../../src/runtime/journal-reach.ts';
import type { Journal } from '../../../src/runtime/journal.ts';
import { issueToken, readToken } from '../../../src/services/log-ins/token.ts';
import { issueConsoleKey, readConsoleKey } from '../../../src/services/outside/console-key.ts';
import { VirtualDisk } from '../../../src/sim/machine/disk.ts';
import { mayBeOurs, numberInTag, numberOf, playerIn, tagOf } from '../../../src/stock/purchases/order-tags.ts';
import { COVERED, encodeLine, markOf } from '../../../src/wire/staff/audit-log.ts';
import { anyOf, spoiledBytes } from '../../support/odd-values.ts';
import { damaged } from '../byte-sample.ts';
import { mutatedText } from '../mutated-text.ts';
import type { Draw, Verdict } from '../target.ts';

const secrets = openSecrets(new Uint8Array(32).fill(7));
const SHOP_KEY = new Uint8Array(KEY_BYTES).fill(9);
const CONSOLE_KEY = { name: 'mara', number: 3, endsAtMs: 1.8e12 };
const SESSION = { player: 5, session: 6, expiresAtMs: 1.8e12, shard: 2, isHome: true, isGuest: true, shorterByMs: 9 };
const LINES = joined([1, 2, 3].map((order) => encodeLine({ ...markOf(COVERED, order, 5), call: 'trade.give' })));
const INDEX = encodePart(
  { bytes: 9 },
  await indexLines(LINES, 0, { version: 1, of: ({ order }, add) => add(order << 16) }),
);

const cookie = new ConsoleCookie('session', 'https://staff.example.com');
const sessions = new Sessions({ wallMs: () => 0 });
const [own, other] = ['mara', 'kim'].map((name) => sessions.begin({ name, number: 1 }).token);

export const draw: Draw = (random) => () =>
  anyOf(random, [readKey, readSession, readCookie, readTag, readNumber, readReach, readIndex])(random);

function sameOrNone(read: unknown, valid: unknown): Verdict {
  assert.notEqual(valid, undefined);
  if (read === undefined) return 'refused';
  assert.deepEqual(read, valid);
  return 'taken';
}

function changedText(text: string, random: Random): string {
  if (random.chance(1, 2)) return mutatedText(text, random);
  const at = random.integer(0, text.length - 1);
  return text.slice(0, at) + anyOf(random, [...'019afAFgZ_-= ']) + text.slice(at + 1);
}

function changedSeal(text: string, random: Random): string {
  if (random.chance(1, 2)) return changedText(text, random);
  return toBase64Url(anyOf(random, [damaged, spoiledBytes])(fromBase64Url(text), random));
}

/** One key signs both, so neither may pass as the other. */
function readKey(random: Random): Verdict {
  const valid = issueConsoleKey(secrets, CONSOLE_KEY);
  assert.equal(readToken(secrets, valid), undefined);
  return sameOrNone(readConsoleKey(secrets, changedSeal(valid, random)), CONSOLE_KEY);
}

function readSession(random: Random): Verdict {
  const valid = issueToken(secrets, SESSION);
  assert.equal(readConsoleKey(secrets, valid), undefined);
  return sameOrNone(readToken(secrets, changedSeal(valid, random)), SESSION);
}

/** A sibling domain can set any cookie whose name doesn't begin with `__Host-`. */
function readCookie(random: Random): Verdict {
  const header = `x__Host-staff-session=OTHER; __Host-staff-session=OWN; staff-session=OTHER`;
  const changed = changedText(header, random)
    .replaceAll('OWN', own ?? '')
    .replaceAll('OTHER', other ?? '');
  const name = sessions.find(cookie.valueIn({ headers: { cookie: changed } } as IncomingMessage))?.key.name;
  const isReplaced = new RegExp(`(?:^|;)\\s*__Host-staff-session=${other}`).test(changed);
  return sameOrNone(name, isReplaced ? (name ?? 'kim') : 'mara');
}

function readTag(random: Random): Verdict {
  const number = numberOf(SHOP_KEY, random.integer(1, 2 ** 31), random.integer(0, 2 ** 21));
  return sameOrNone(numberInTag(SHOP_KEY, changedText(tagOf(SHOP_KEY, number), random)), number);
}

/** A bare number has only 12 bits of a seal. It must still name a possible player. */
function readNumber(random: Random): Verdict {
  const number = changedText(numberOf(SHOP_KEY, 77, 5), random);
  if (!mayBeOurs(SHOP_KEY, number)) return 'refused';
  assert.ok(playerIn(number) >= 1 && playerIn(number) < 2 ** 32);
  return 'taken';
}

/** A wrong number here would stop the only node of a world, or hide its loss. */
function readReach(random: Random): Verdict {
  const [disk, journal, batch] = [new VirtualDisk(), {} as Journal, random.integer(1, 2 ** 30)];
  recordReach(disk, 'valid', journal);
  journal.watcher?.durable(batch);
  disk.open('changed', 0).write(damaged(disk.read('valid'), random), 0);
  return sameOrNone(reachedBatch(disk, 'changed') || undefined, batch);
}

/** Damage must not hide a line from staff. */
function readIndex(random: Random): Verdict {
  const search = (part: Uint8Array) =>
    readable(part, () => searchPart((at, length) => part.subarray(at, at + length), [2 << 16]));
  return sameOrNone(search(damaged(INDEX, random)), search(INDEX));
}
