// A world's keys, in files that only their user can read.
//
// `world.key` has two halves. With the shared half, nodes prove themselves and sign players' tokens. The staff half
// signs the keys of operators and programs, and a gateway's file has zeros in its place. A key from before 0.3.0 has
// one half, which does both jobs. `operator.key` opens the dashboard's buttons, and nothing else.
import { createHash, createHmac, randomBytes, randomFillSync, timingSafeEqual } from 'node:crypto';
import {
  closeSync,
  existsSync,
  fstatSync,
  linkSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { dirname } from 'node:path';

import { shellWord } from '../../../base/shell-word.ts';
import { bearerIn } from '../http/bearer.ts';
import { publishFile, syncFolder } from '../files/publish.ts';
import { StartError } from '../start-error.ts';

const SUPERVISOR_DOMAIN = 'bluemarble supervisor 1\0';
const BRANCH_DOMAIN = 'bluemarble branch 1\0';
const OPERATOR_DOMAIN = 'bluemarble operator 1\0';
/** 128 bits, which is short enough to be typed if need be. */
const OPERATOR_WORD_LENGTH = 22;
const KEY_BYTES = 32;
const WORLD_KEY_BYTES: number = 2 * KEY_BYTES;
const MARK_LENGTH = 16;
const OWNER_ONLY = 0o600;
const OTHERS = 0o077;

/**
 * The key in `file`, made first when there is none; of several processes that do so at once, all
 * get the same. Throws `StartError` when the file is not a key, can be read by others, or can't be
 * made. `whose` stands in its sentences.
 */
export function loadOrCreateKey(file: string, whose: 'world' | 'operator'): Uint8Array {
  try {
    return readKey(file, whose) ?? createKey(file, whose);
  } catch (cause) {
    if (cause instanceof StartError) throw cause;
    const code = cause instanceof Error && 'code' in cause ? String(cause.code) : 'unknown error';
    throw new StartError(
      `The ${whose}'s key ${file} can't be read or made (${code}): make room on its disk, and let this user write there.`,
      { cause },
    );
  }
}

export function loadOrCreateWorldKey(file: string): Uint8Array {
  return loadOrCreateKey(file, 'world');
}

/**
 * The key in `file`, which is made elsewhere: all machines of a world have the same one. Throws `StartError` where it is
 * missing or no key.
 */
export function loadWorldKey(file: string): Uint8Array {
  const key = readKey(file);
  if (key !== undefined) return key;
  throw new StartError(
    `There is no ${file}: all machines of a world have the same one, so copy it from another, or make it for all with ` +
      '`bluemarble world certs`.',
  );
}

/** Returns the half that gateways have too. */
export function sharedHalfOf(key: Uint8Array): Uint8Array {
  return key.subarray(0, KEY_BYTES);
}

/** Returns the key with which nodes prove themselves. A restored world's differs, so the old world's nodes stay out. */
export function linkKeyOf(key: Uint8Array, branch: string | undefined): Uint8Array {
  const shared = sharedHalfOf(key);
  return branch === undefined ? shared : createHmac('sha256', shared).update(BRANCH_DOMAIN).update(branch).digest();
}

/** Returns `null` for a gateway's key, and `undefined` for a key from before 0.3.0. */
export function staffHalfOf(key: Uint8Array): Uint8Array | null | undefined {
  if (key.length !== WORLD_KEY_BYTES) return undefined;
  const half = key.subarray(KEY_BYTES);
  return half.some((byte) => byte !== 0) ? half : null;
}

export function gatewayKeyOf(key: Uint8Array): Uint8Array {
  return Uint8Array.from(key).fill(0, KEY_BYTES);
}

/** Works like `loadWorldKey`, and also throws `StartError` for a gateway's key. */
export function loadWholeKey(file: string): Uint8Array {
  const key = loadWorldKey(file);
  if (staffHalfOf(key) !== null) return key;
  throw new StartError(
    `${file} is a gateway's key, which can't operate the world. Use the folder keys/operator, or a machine that stores data.`,
  );
}

/** Tells one key from another, and nothing else of it. */
export function markOfKey(key: Uint8Array): string {
  return createHmac('sha256', sharedHalfOf(key)).update('bluemarble mark of a key').digest('hex').slice(0, MARK_LENGTH);
}

/** Writes a key with or without its staff half. Throws `StartError` if the file has another world's key. */
export function writeWorldKey(file: string, key: Uint8Array): void {
  const found = readKey(file);
  if (found !== undefined && markOfKey(found) !== markOfKey(key))
    throw new StartError(`${file} is another key than the world's: remove it, and run the command again.`);
  if (found === undefined || Buffer.compare(found, key) !== 0) publishFile(file, [key], OWNER_ONLY);
}

/** Writes one new key into all these files. Throws `StartError` if one can't be written. */
export function replaceWorldKeys(files: readonly string[], isWhole: (file: string) => boolean = () => true): void {
  const key = randomFillSync(new Uint8Array(WORLD_KEY_BYTES));
  for (const file of files) {
    try {
      publishFile(file, [isWhole(file) ? key : gatewayKeyOf(key)], OWNER_ONLY);
    } catch (cause) {
      throw new StartError(`${file} can't be written. Make room or allow it, and run the command again.`, { cause });
    }
  }
}

/** Returns the files of this name in the folders directly below `folder`. */
export function worldKeysBelow(folder: string, name: string): readonly string[] {
  const files = readdirSync(folder).map((each) => `${folder}/${each}/${name}`);
  return files.filter((file) => existsSync(file)).sort();
}

function readKey(file: string, whose: string = 'world'): Uint8Array | undefined {
  let descriptor: number;
  try {
    descriptor = openSync(file, 'r');
  } catch (cause) {
    if (cause instanceof Error && 'code' in cause && cause.code === 'ENOENT') return undefined;
    throw cause;
  }
  try {
    // Windows keeps access in lists, and shows every file as readable by all.
    const open = process.platform !== 'win32' && (fstatSync(descriptor).mode & OTHERS) !== 0;
    if (open) {
      throw new StartError(`Other users can read the ${whose}'s key: run \`chmod 600 ${shellWord(file)}\`.`);
    }
    const key = new Uint8Array(readFileSync(descriptor));
    if (key.length === KEY_BYTES || key.length === bytesOfKey(whose)) return key;
  } finally {
    closeSync(descriptor);
  }
  throw new StartError(
    `${file} is not the ${whose}'s key of ${bytesOfKey(whose)} bytes: put the right file back from a backup.`,
  );
}

function bytesOfKey(whose: string): number {
  return whose === 'world' ? WORLD_KEY_BYTES : KEY_BYTES;
}

/** Linking a finished file into place shows others the whole key or none, and replaces nobody's. */
function createKey(file: string, whose: string): Uint8Array {
  const draft = `${file}.${randomBytes(8).toString('hex')}.new`;
  const key = randomFillSync(new Uint8Array(bytesOfKey(whose)));
  try {
    writeFileSync(draft, key, { flag: 'wx', mode: OWNER_ONLY, flush: true });
    linkSync(draft, file);
  } catch (cause) {
    const other = readKey(file, whose);
    if (other === undefined) throw cause;
    return other;
  } finally {
    rmSync(draft, { force: true });
  }
  syncFolder(dirname(file));
  return key;
}

// Words that are made of the keys, and travel as `Authorization: Bearer WORD`. They reveal nothing of the key.

/** What a supervisor is known by to the nodes of its world: it opens what they show of their players. */
export function supervisorToken(worldKey: Uint8Array, salt = ''): string {
  return createHmac('sha256', worldKey).update(SUPERVISOR_DOMAIN).update(salt).digest('base64url');
}

/** What opens the drills of a page to who has the operator's key. */
export function operatorToken(operatorKey: Uint8Array): string {
  const word = createHmac('sha256', operatorKey).update(OPERATOR_DOMAIN).digest('base64url');
  return word.slice(0, OPERATOR_WORD_LENGTH);
}

/** Compares in constant time. */
export function isSameToken(authorization: string | undefined, word: string): boolean {
  const token = bearerIn(authorization);
  return token !== undefined && timingSafeEqual(digest(token), digest(word));
}

function digest(text: string): Buffer {
  return createHash('sha256').update(text).digest();
}
