// Mutates the small JSON files that one command leaves for another: plans, lost work, and notes about a backup.
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { formerIncarnationsIn } from '../../../src/adapters/node/files/data-folder.ts';
import { StartError } from '../../../src/adapters/node/start-error.ts';
import { nodeId } from '../../../src/base/id.ts';
import type { Random } from '../../../src/base/random.ts';
import { OWNER } from '../../../src/host/backup/bucket-files.ts';
import { checkLeft, markLeft } from '../../../src/host/backup/left-backup.ts';
import { isMarkedLost, LOST_NODES } from '../../../src/host/backup/lost-nodes.ts';
import { readLostWork } from '../../../src/host/backup/lost-work-file.ts';
import { summaryOf, unknownLines, workLines } from '../../../src/host/backup/lost-work-lines.ts';
import { fetchIncarnations } from '../../../src/host/backup/old-incarnations.ts';
import { laterPart } from '../../../src/host/backup/restored-parts.ts';
import { REFUSALS_FILE, refusalsIn } from '../../../src/host/backup/service-refusals.ts';
import type { RestorePorts } from '../../../src/host/backup/write-moment.ts';
import { OUT } from '../../../src/host/deploy/project.ts';
import { readServerPlan, SERVER_PLAN } from '../../../src/host/deploy/server-plan.ts';
import { BackupError } from '../../../src/services/backup/backup-error.ts';
import type { Rewind } from '../../../src/services/topology/rewind.ts';
import type { Topology } from '../../../src/services/topology/topology.ts';
import { MemoryBucket } from '../../../src/sim/machine/bucket.ts';
import { INCARNATION_BYTES } from '../../../src/wire/peers/incarnation.ts';
import { anyOf } from '../../support/odd-values.ts';
import { inFolder } from '../in-folder.ts';
import { mutatedJson, mutatedText } from '../mutated-text.ts';
import { type Draw, judge, judgeLater, type Verdict } from '../target.ts';

const AT_MS = 1.7e12;
const SERVER = { name: 'my-game', domain: 'play.example.com', worldFile: 'src/world.ts', page: 'dist' };
const ADDED = { log: 2, index: 9, term: 2, timeMs: AT_MS, kind: 'command', data: 'AQID' };
const PART = { timeline: 'first', atMs: AT_MS, world: '{}', added: [ADDED], owedErasures: 0 };
const WORK = { call: 'till.post', key: 'k', startedAtMs: AT_MS, outcome: 'done', players: [1], input: { gold: 5 } };
const LOST = {
  restore: 'abc',
  restoredToMs: AT_MS,
  unknown: [{ fromMs: AT_MS, toMs: null }],
  unlisted: { 'till.post': 2 },
  work: [{ ...WORK, result: null, saga: null, mayRepeat: false, isErased: false }],
};

export const draw: Draw = (random) => () =>
  inFolder(async (folder) =>
    anyOf(random, [readServer, readPart, readLost, readLeft, readRefusals, readLostNodes, readIncarnations])(
      folder,
      random,
    ),
  );

/** The name and the domain become parts of paths and of commands on the server. */
function readServer(folder: string, random: Random): Verdict {
  mkdirSync(join(folder, OUT));
  writeFileSync(join(folder, OUT, SERVER_PLAN), mutatedText(JSON.stringify(SERVER), random));
  return judge(
    () => readServerPlan(folder),
    ({ name, domain, page = 'dist' }) => {
      for (const word of [name, domain]) assert.match(word, /^[a-z\d][a-z\d.-]*$/);
      assert.doesNotMatch(page, /^[/-]|(?:^|\/)\.\.?(?:\/|$)|[\s'"$`]/);
    },
    [StartError],
  );
}

/** The bucket has nothing but the plan, so even a valid one is refused. */
async function readPart(folder: string, random: Random): Promise<Verdict> {
  const bucket = new MemoryBucket();
  bucket.objects.set('files/restores/abc-eu', Buffer.from(mutatedText(JSON.stringify(PART), random)));
  const fetch = laterPart('files/restores/abc-eu', 'eu');
  const ports = { terminal: { note() {} } } as unknown as RestorePorts;
  await fetch(bucket, { address: '/bucket', folder } as Parameters<typeof fetch>[1], ports).catch((cause: unknown) => {
    if (!(cause instanceof BackupError || cause instanceof StartError)) throw cause;
  });
  return 'refused';
}

function readLost(folder: string, random: Random): Verdict {
  writeFileSync(join(folder, 'lost-work.json'), mutatedText(JSON.stringify(LOST), random));
  const list = readLostWork(folder, { branch: { id: 'abc' } } as Rewind);
  if (list === undefined) return 'refused';
  assert.ok([summaryOf(list), ...unknownLines(list), ...list.work.flatMap(workLines)].every((line) => line !== ''));
  return 'taken';
}

/** Only a service is refused. An operator gets a warning at most. */
async function readLeft(_folder: string, random: Random): Promise<Verdict> {
  const [bucket, isUnattended] = [new MemoryBucket(), random.chance(1, 2)];
  bucket.objects.set(OWNER, new Uint8Array());
  await markLeft(bucket, 's3://backups/next', AT_MS);
  const valid = new TextDecoder().decode(bucket.objects.get('files/left'));
  bucket.objects.set('files/left', Buffer.from(mutatedText(valid, random)));
  const warning = await checkLeft(bucket, isUnattended).catch((cause: unknown) => {
    if (!isUnattended || !(cause instanceof BackupError || cause instanceof StartError)) throw cause;
  });
  return warning === undefined ? 'refused' : 'taken';
}

function readRefusals(folder: string, random: Random): Verdict {
  writeFileSync(join(folder, REFUSALS_FILE), mutatedJson(3, random));
  const count = refusalsIn(folder);
  assert.ok(count >= 0);
  return count === 0 ? 'refused' : 'taken';
}

/** A node that finds itself in this list closes. */
function readLostNodes(_folder: string, random: Random): Promise<Verdict> {
  const [bucket, text] = [new MemoryBucket(), mutatedText(JSON.stringify({ backupId: 'own', nodes: [3, 4] }), random)];
  bucket.objects.set(LOST_NODES, Buffer.from(text));
  return judgeLater(
    () => isMarkedLost(bucket, { backupId: 'own', realms: [] } as unknown as Topology, nodeId(3)),
    (isLost) => assert.equal(isLost, JSON.parse(text).backupId === 'own' && JSON.parse(text).nodes.includes(3)),
    [BackupError],
  );
}

function readIncarnations(folder: string, random: Random): Promise<Verdict> {
  const valid = ['1a', '2b'].map((digits) => digits.repeat(INCARNATION_BYTES));
  const [bucket, text] = [new MemoryBucket(), mutatedText(JSON.stringify(valid), random)];
  bucket.objects.set('files/incarnations', Buffer.from(text));
  return judgeLater(
    () => fetchIncarnations(bucket, [folder]),
    () => assert.deepEqual(new Set(formerIncarnationsIn(folder)), new Set(JSON.parse(text))),
    [BackupError],
  );
}
