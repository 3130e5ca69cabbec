// Each of these inputs once got past a parser, or broke it.
import assert from 'node:assert/strict';
import { readFileSync, statSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import test from 'node:test';
import { DownloadFile } from '../../src/adapters/buckets/download-file.ts';
import { OBJECT_BYTES_MAX } from '../../src/adapters/buckets/object-store.ts';
import { parseWithOrigins } from '../../src/adapters/json/json-origins.ts';
import { auditFileOf, recoverAuditEnd } from '../../src/adapters/node/audit/audit-log-file.ts';
import { StartError } from '../../src/adapters/node/start-error.ts';
import { ByteReader, ByteWriter, joined } from '../../src/base/bytes.ts';
import { crc32c } from '../../src/base/crc32c.ts';
import { CorruptionError, InvalidInputError } from '../../src/base/errors.ts';
import { atOnce } from '../../src/base/slices.ts';
import { nearest, type Realm } from '../../src/client/realms.ts';
import { putJson } from '../../src/host/backup/bucket-files.ts';
import { CONTENTS_FILE, faultsOf, readContents } from '../../src/host/backup/contents.ts';
import { checkLeft } from '../../src/host/backup/left-backup.ts';
import { laterPart } from '../../src/host/backup/restored-parts.ts';
import { REFUSALS_FILE, refusalsIn } from '../../src/host/backup/service-refusals.ts';
import * as primary from '../../src/protocols/primary/codec.ts';
import * as raft from '../../src/protocols/raft/codec.ts';
import { readEntry, writeEntry } from '../../src/protocols/raft/entry-codec.ts';
import type { Entry } from '../../src/protocols/raft/messages.ts';
import { readCheckpoint } from '../../src/runtime/checkpoints.ts';
import { recoverJournal, segmentName } from '../../src/runtime/journal-recovery.ts';
import { Journal } from '../../src/runtime/journal.ts';
import { OutcomeFiles } from '../../src/runtime/outcomes/outcome-files.ts';
import { bundle, encodeObject, readObject } from '../../src/services/backup/format.ts';
import { MemoryBucket } from '../../src/sim/machine/bucket.ts';
import { VirtualDisk } from '../../src/sim/machine/disk.ts';
import { formatPush } from '../../src/wire/clients/player.ts';
import { readRun } from '../../src/wire/peers/outcomes.ts';
import { decodeThings, THINGS } from '../../src/wire/space/things.ts';
import { COVERED, decodeLines, encodeLine, markOf } from '../../src/wire/staff/audit-log.ts';
import { ConvergentStates } from '../../src/world/convergent/states.ts';
import { onlyThese } from '../../src/world/core/feature-versions.ts';
import { ItemLedger } from '../../src/world/ledger/item-ledger.ts';
import { RunningFeatures } from '../../src/world/core/running-features.ts';
import { ShippingNodes } from '../services/backup/shipping-nodes.ts';
import { AuthoredGroup } from '../support/authored-group.ts';
import { studioFolder } from '../support/studio-folder.ts';
import { admit, ANN, type Answers, doneWith, LOGGED_IN, withClient } from './played-gateway.ts';

/** This varint never ends. */
const ENDLESS = new Uint8Array(9).fill(0xff);
const ENTRY: Entry = { index: 1, term: 1, kind: 'command', timeMs: 1, data: ENDLESS };
/** Neither `String` nor `Number` can convert this. */
const NO_PRIMITIVE = '{"toString":1}';
const LINE = { ...markOf(COVERED, 1, 5), call: 'trade.give', moves: [{ from: 1, to: 2, isLocked: false, gold: 500 }] };

/** Each segment takes four batches. */
function journalOf(batches: number): VirtualDisk {
  const disk = new VirtualDisk();
  const { journal } = Journal.open(disk, { segmentBytes: 2_048 });
  for (let index = 1; index <= batches; index++) {
    journal.stage(1, { entries: [{ ...ENTRY, index }] });
    journal.flush(() => {});
  }
  return disk;
}

function overwrite(disk: VirtualDisk, segment: number, offset: number, bytes: Uint8Array): void {
  disk.open(segmentName(segment), 0).write(bytes, offset);
}

test("damage across two files of a journal doesn't pass as a torn write", () => {
  const disk = journalOf(8);
  overwrite(disk, 1, 1_536, new Uint8Array(512));
  overwrite(disk, 2, 0, new Uint8Array(512));
  assert.throws(() => recoverJournal(disk), CorruptionError);
});

test("bytes with a right checksum in a torn write don't keep a node from starting", () => {
  const [disk, length] = [journalOf(1), new ByteWriter().u32(ENDLESS.length).finish()];
  const checksum = crc32c(joined([length, ENDLESS]));
  overwrite(disk, 1, 1_024, new ByteWriter().raw(length).u32(checksum).raw(ENDLESS).finish());
  assert.deepEqual(recoverJournal(disk).recovered.get(1)?.entries, [ENTRY]);
});

test('a checkpoint of four zeros is damaged, and not foreign', () => {
  const disk = { names: () => [], path: String, read: () => new Uint8Array(4) };
  assert.throws(() => readCheckpoint(disk, 'checkpoint', ''), CorruptionError);
});

test('unreadable checksums of outcomes count as missing', () => {
  const disk = new VirtualDisk();
  new OutcomeFiles(disk, 'eu').append({ indexes: [1], entries: [1], outcomes: [1] });
  disk.publish(disk.names().join(), [new ByteWriter().u32(9).u32(crc32c(ENDLESS)).raw(ENDLESS).finish()]);
  assert.deepEqual(new OutcomeFiles(disk, 'eu').read(0).indexes, []);
});

test('an index beyond 2^53 is refused', () => {
  const step = new ByteWriter().varint(Number.MAX_SAFE_INTEGER).u32(0).u32(0).finish();
  assert.throws(() => readRun(new ByteReader(joined([Uint8Array.of(2), step, step]))), InvalidInputError);
});

test('an unreadable membership or marker never enters a log', () => {
  const append = { kind: 'append', term: 1, round: 0, prevIndex: 0, prevTerm: 0, commit: 0, sentMs: 0 } as const;
  for (const kind of ['configuration', 'noop'] as const) {
    const bytes = new raft.MessageEncoder().encode({ ...append, roundTripMs: 0, entries: [{ ...ENTRY, kind }] });
    assert.throws(() => raft.decodeMessage(bytes), InvalidInputError);
  }
  const head = { epoch: 1, attempt: 0, previous: { epoch: 0, sequence: 0 }, last: 1, committed: 0, isSure: true };
  const entries = [{ ...ENTRY, kind: 'noop' } as const];
  const bytes = primary.encodeMessage({ kind: 'append', ...head, echo: { life: 0, ms: 0 }, entries });
  assert.throws(() => primary.decodeMessage(bytes), InvalidInputError);
});

test('a false count in a state, or from another copy of the store, is refused', () => {
  const count = new ByteWriter().varint(2 ** 32).finish();
  const here = { number: 1, name: 'store', otherRegions: [], homeOf: () => undefined };
  assert.throws(() => new ConvergentStates({ features: [], here, failed() {} }).since(count), InvalidInputError);
  const state = joined([Uint8Array.of(2, 0), count]);
  assert.throws(() => atOnce(RunningFeatures.load(state, onlyThese([]), 1)), InvalidInputError);
});

test('a state that lacks a needed feature, or has a broken catalogue, is refused', () => {
  const { features } = new AuthoredGroup([]);
  const { name, version } = features[1] ?? assert.fail();
  const state = new ByteWriter().u8(1).varint(1).text(name).varint(version).u32(0).finish();
  assert.throws(() => atOnce(RunningFeatures.load(state, onlyThese(features), 1)), CorruptionError);
  const writer = new ByteWriter();
  new ItemLedger().save(writer);
  const ledger = Buffer.from(writer.finish());
  ledger.write('"kinks"', ledger.indexOf('"kinds"'));
  assert.throws(() => atOnce(ItemLedger.load(new ByteReader(ledger))), InvalidInputError);
});

test('a state that lists a feature twice is refused', () => {
  const { features } = new AuthoredGroup([]);
  const feature = features[0] ?? assert.fail();
  const saved = new ByteWriter();
  feature.save(feature.create(new Map()), saved);
  const bytes = saved.finish();
  const part = new ByteWriter().text(feature.name).varint(feature.version).u32(bytes.length).raw(bytes).finish();
  const state = joined([Uint8Array.of(1, 2), part, part]);
  assert.throws(() => atOnce(RunningFeatures.load(state, onlyThese(features), 1)), /lists \w+ twice/);
});

test('a frame of things with ill-formed rows is refused', () => {
  const unnumbered = '{"rows":[{"thing":{"toString":1},"of":"","row":{}}]}';
  for (const json of [unnumbered, '{"rows":1}', '{"rows":[null]}', '{"gone":{}}', '{"gone":["1"]}']) {
    const frame = new ByteWriter().u8(THINGS).u32(0).u8(0).u16(0).raw(Buffer.from(json)).finish();
    assert.throws(() => decodeThings(frame, 0), InvalidInputError);
  }
});

test('an audit line without a length, or with ill-formed details, is refused', () => {
  assert.throws(() => [...decodeLines(encodeLine(LINE).fill(0, 0, 4), 1)], InvalidInputError);
  for (const details of [{ facts: [null] }, { shares: [{ upTo: {} }] }])
    assert.throws(() => [...decodeLines(encodeLine({ ...LINE, ...details } as never))], InvalidInputError);
});

test('a node starts although a power cut has left zeros at the end of its audit log', (t) => {
  const folder = studioFolder(t);
  const [file, unsynced] = [auditFileOf(folder, 'eu', 1), encodeLine({ ...LINE, order: 3 })];
  const synced = Buffer.concat([encodeLine(LINE), encodeLine(markOf(COVERED, 2, 5))]);
  for (let kept = 0; kept < unsynced.length; kept++) {
    writeFileSync(file, joined([synced, unsynced.subarray(0, kept), new Uint8Array(64)]));
    assert.equal(recoverAuditEnd(folder, 'eu').last, 2);
    assert.deepEqual(readFileSync(file), synced);
  }
});

test('endless brackets in a JSON file are refused with their place', () => {
  assert.throws(() => parseWithOrigins('['.repeat(20_000), 'a.json'), /^InvalidInputError: a.json, line 1/);
});

test('a backup with a gap between its entries, or an unreadable marker, is damaged', async () => {
  for (const change of [{ index: 999 }, { kind: 'noop', data: ENDLESS }] as const) {
    const nodes = new ShippingNodes();
    await nodes.pass(10);
    for (const key of [...nodes.bucket.objects.keys()].filter((each) => each.endsWith('.bundle'))) {
      const found = await readObject(nodes.bucket, key, bundle);
      for (const chunk of found.runs.flatMap(({ chunks }) => chunks).filter(({ entries }) => entries.length > 0)) {
        const [reader, writer] = [new ByteReader(chunk.entries), new ByteWriter()];
        const first = readEntry(reader);
        writeEntry(writer, first.kind === 'command' && first.index > 15 ? { ...first, ...change } : first);
        Object.assign(chunk, { entries: writer.raw(reader.raw(reader.remaining)).finish() });
      }
      await nodes.bucket.put(key, encodeObject(key, bundle, found));
    }
    await assert.rejects(nodes.check(nodes.moment), { name: 'BackupError', kind: 'damaged' });
  }
});

test("a backup's list can't name an impossible time, or a file outside its folder", (t) => {
  const folder = studioFolder(t);
  const check = (path: string, takenAtMs = 1): readonly string[] => {
    const files = [{ path, bytes: 1, sha256: '0'.repeat(64) }];
    const contents = { format: 1, world: 'w', takenAtMs, heldMs: 0, nodes: [], away: [], files };
    writeFileSync(join(folder, CONTENTS_FILE), JSON.stringify(contents));
    return faultsOf(folder, readContents(folder));
  };
  assert.throws(() => check('a', Number.MAX_SAFE_INTEGER), StartError);
  assert.throws(() => check('eu/../../a'), StartError);
  for (const path of ['a..b', 'a\0', 'a'.repeat(999), '.']) assert.deepEqual(check(path), [`${path} is missing`]);
});

test('an unreadable list of realms is unavailable, and logs nobody in', async () => {
  const lists = ['null', '{}', '{"here":"","realms":[null]}', '{"here":"","realms":[{"name":1}]}'];
  const sentOn = formatPush('sent-on', JSON.stringify({ loggedIn: LOGGED_IN, here: '', others: [], realms: [] }));
  for (const list of lists) {
    const answers: Answers = (call, id) => (call === 'session.realms' ? [sentOn, doneWith(id, list)] : admit(call, id));
    const ended = await withClient(answers, async (client) => [(await client.realms()).kind, client.player]);
    assert.deepEqual(ended, ['unavailable', 0]);
  }
});

test('a list of realms may have the fields and states of a later release', async () => {
  const realm = { name: 'eu', state: 'closing', players: 1, playersMax: 2, waiting: 0, motto: 'hi' };
  const list = JSON.stringify({ here: '', realms: [{ ...realm, pingUrl: '' }], further: 1 });
  const listed = await withClient(
    (_, id) => [doneWith(id, list)],
    (client) => client.realms(),
  );
  assert.deepEqual(listed, { kind: 'done', value: [{ ...realm, pingMs: undefined }] });
});

test('a new player logs in although the offered realms are unreadable or countless', async () => {
  const value = `{"loggedIn":${JSON.stringify(LOGGED_IN)},"here":"","others":[],"realms":{"length":${NO_PRIMITIVE}}}`;
  const answers: Answers = (call, id) => (call === 'account.logIn' ? [formatPush('sent-on', value)] : admit(call, id));
  assert.equal((await withClient(answers, (client) => client.logIn(ANN))).kind, 'done');
  assert.equal(nearest(new Array<Realm>(500_000).fill({ name: 'eu', pingMs: 5 } as Realm)), 'eu');
});

test("a client ignores a realm that is no text, and a world's time that is no number", async () => {
  for (const odd of [NO_PRIMITIVE, 'null', '[7]']) {
    const loggedIn = JSON.stringify({ ...LOGGED_IN, realm: JSON.parse(odd) });
    const answers: Answers = (call, id) =>
      call === 'account.logIn' ? [doneWith(id, loggedIn), formatPush('realm', odd)] : [doneWith(id, odd)];
    await withClient(answers, async (client) => {
      await client.logIn(ANN);
      const before = client.now;
      await client.realms();
      assert.deepEqual([client.realm, client.now >= before], [undefined, true]);
    });
  }
});

test("a kept download never has another one's bytes, or an impossible length", (t) => {
  const file = join(studioFolder(t), 'objects');
  const read = (): Uint8Array | undefined => {
    const downloads = new DownloadFile(file);
    t.after(() => downloads.close());
    return downloads.read('a');
  };
  const first = new DownloadFile(file);
  first.write('a', Buffer.from('first'));
  first.close();
  assert.deepEqual(read(), Buffer.from('first'));
  const bytes = readFileSync(file);
  writeFileSync(file, bytes.fill('other', bytes.indexOf('first')));
  assert.equal(read(), undefined);
  bytes.writeUInt32LE(OBJECT_BYTES_MAX + 1, 32);
  writeFileSync(file, bytes);
  truncateSync(file, 2 * OBJECT_BYTES_MAX);
  assert.deepEqual([read(), statSync(file).size], [undefined, 0]);
});

test("a restore's plan with an unreadable world or entry is damaged", async () => {
  const [bucket, key] = [new MemoryBucket(), 'files/restores/abc-eu'];
  const entry = { log: 2, index: 9, term: 2, timeMs: 1, kind: 'command', data: '!' };
  for (const change of [{ world: '' }, { world: '{"format":' }, { added: [entry] }]) {
    await putJson(bucket, key, { timeline: 'first', atMs: 1, world: '{}', added: [], owedErasures: 0, ...change });
    const restore = laterPart(key, 'eu')(bucket, {} as never, {} as never);
    await assert.rejects(restore, { name: 'BackupError', message: /abc-eu is damaged/ });
  }
});

test("an impossible time in a left backup, or a count of refusals that is none, doesn't end a restore", async (t) => {
  const [bucket, folder] = [new MemoryBucket(), studioFolder(t)];
  await putJson(bucket, 'files/left', { atMs: Number.MAX_SAFE_INTEGER, to: null });
  assert.equal(await checkLeft(bucket, false), undefined);
  await assert.rejects(checkLeft(bucket, true), { name: 'BackupError', message: /files.left is damaged/ });
  writeFileSync(join(folder, REFUSALS_FILE), NO_PRIMITIVE);
  assert.equal(refusalsIn(folder), 0);
});
