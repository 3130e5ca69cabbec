// The test vectors against the protocol pages and the server's own encoders. The clients run them in test/processes.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import test from 'node:test';
import { ByteWriter } from '../../src/base/bytes.ts';
import { InvalidInputError } from '../../src/base/errors.ts';
import {
  type Avatar,
  type Correction,
  decodeUpdate,
  encodeCorrection,
  writeAvatar,
  writeTickHead,
} from '../../src/wire/space/motion.ts';
import { closings } from '../../src/wire/clients/player.ts';
import { encodeThings, type NumberedThing } from '../../src/wire/space/things.ts';
import { conversations, expanded, type Fields, hexOf, motionFrames, updates } from '../support/vectors/files.ts';

/** What `covers` calls the numbered rules of each section. */
const SECTIONS: Readonly<Record<string, string>> = {
  'Lists of frames': 'lists',
  'Guests and devices': 'devices',
  'The door': 'door',
  'Command ids and repeats': 'repeats',
  'What a client must do': 'client',
  'Predict, then send': 'sending',
  'What a client does on a level': 'level',
  Sight: 'sight',
  Things: 'things',
};

/** Such as `repeats 3` and `close 4006`. The rules of a new section have its heading as their name. */
function rulesOf(page: string): string[] {
  const sections = readFileSync(new URL(`../../docs/reference/${page}`, import.meta.url), 'utf8').split(/^#+ /m);
  return sections.flatMap((section) => {
    const heading = section.slice(0, section.indexOf('\n'));
    if (heading === 'Close codes')
      return (section.match(/(?<=^\| [\d, ]*)\d{4}/gm) ?? []).map((code) => `close ${code}`);
    return (section.match(/^\d+(?=\. )/gm) ?? []).map((number) => `${SECTIONS[heading] ?? heading} ${number}`);
  });
}

test('each numbered rule and each close code of the protocol pages has a conversation', () => {
  const rules = [...rulesOf('protocol.md'), ...rulesOf('motion.md')];
  assert.deepEqual([...new Set(conversations.flatMap(({ covers = [] }) => covers))].sort(), rules.sort());
  for (const { code } of Object.values(closings))
    assert.ok(rules.includes(`close ${code}`), `the page lacks close code ${code}`);
});

test('a conversation that covers a close code closes a socket with it', () => {
  for (const { name, covers = [], steps } of conversations) {
    const played = expanded(steps).map(({ close }) => `close ${close}`);
    for (const rule of covers) assert.ok(!rule.startsWith('close ') || played.includes(rule), name);
  }
});

test('a gateway reads the updates of the vectors, and refuses the damaged ones', () => {
  for (const { name, update, hex } of updates) {
    const read = (): unknown => decodeUpdate(Buffer.from(hexOf(hex), 'hex'));
    if (update === null) assert.throws(read, InvalidInputError, name);
    else assert.deepEqual(read(), { ...update, timeMs: update.timeMs % 2 ** 32 }, name);
  }
});

test('the server writes the motion frames of the vectors, byte for byte', () => {
  for (const { name, hex, json, is } of motionFrames) {
    // This release sends no flags or fields that it doesn't know, and leaves absent ones out.
    if (is === null || /^(?:unknown|null) /.test(name)) continue;
    assert.equal(Buffer.from(encoded(is, hex.startsWith('08'))).toString('hex'), hexOf(hex, json), name);
  }
});

function encoded(frame: Fields, isOnLevel: boolean): Uint8Array {
  if (frame['kind'] === 'correction') return encodeCorrection(frame as unknown as Correction);
  if (frame['kind'] === 'things') return encodedThings(frame as unknown as ThingsFields);
  const timeMs = Number(frame['timeMs']);
  const writer = new ByteWriter(64);
  writeTickHead(writer, timeMs, isOnLevel);
  for (const avatar of frame['avatars'] as Avatar[])
    writeAvatar(writer, { ...avatar, atMs: timeMs }, timeMs, isOnLevel);
  return writer.finish();
}

interface ThingsFields {
  readonly timeMs: number;
  readonly isAll: boolean;
  readonly isMore: boolean;
  readonly things: readonly Record<'thing' | 'lat' | 'lon' | 'up' | 'north' | 'east' | 'rise' | 'lastsMs', number>[];
  readonly rows: readonly { thing: number; region: string; of: string; key: unknown; row: unknown }[];
  readonly gone: readonly number[];
}

function encodedThings({ timeMs, isAll, isMore, things, rows, gone }: ThingsFields): Uint8Array {
  const put = things.map(({ thing: number, lat, lon, up, north, east, rise, lastsMs }): NumberedThing => {
    const { region = '', of = '', key, row } = rows.find(({ thing }) => thing === number) ?? {};
    const place = { lat, lon, up, way: { north, east, rise, since: timeMs, until: timeMs + lastsMs } };
    return {
      number,
      region,
      isMoved: row === undefined,
      thing: { of, key: JSON.stringify(key), place, row: JSON.stringify(row) },
    };
  });
  const [frame = new Uint8Array()] = encodeThings({ isAll, put, gone }, timeMs);
  // The server sets this flag only in frames that are too long for a vector.
  return isMore ? frame.with(5, (frame[5] ?? 0) | 2) : frame;
}
