// Restores one moment on several machines: the first one decides everything, and each other one fetches its part.
//
// `start-together.ts` calls it. The first machine runs the usual restore, and leaves one plan in the bucket for each
// other node. A plan has all that the restore has chosen: the moment, the new topology and the added entries.
// 1. A machine takes a plan only while another machine runs the world that the plan describes.
// 2. It removes its plan before its node starts. So a disk that is lost later never gets the old moment again.
import { hasFile, publishJson, readJson, removeFile } from '../../adapters/node/files/process-files.ts';
import { loadWorldKey, markOfKey } from '../../adapters/node/keys/world-key.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { fromBase64Url, toBase64Url } from '../../base/base64url.ts';
import { DATE_MS_MAX } from '../../base/moment.ts';
import type { Bucket } from '../../runtime/ports.ts';
import { endOfState } from '../../runtime/stored-log.ts';
import { unusable, valueOf } from '../../services/backup/backup-error.ts';
import type { Topology } from '../../services/topology/topology.ts';
import { integer, list, object, oneOf, text } from '../../wire/schema.ts';
import type { CommandPorts } from '../core/commands.ts';
import { timeText } from '../core/past-time.ts';
import { KEY_FILE, parseWorld, saveWorld } from '../core/world-folder.ts';
import { WORLD_FILE } from '../core/world-format.ts';
import { getJson, KEYS, listNames, missing, putJson } from './bucket-files.ts';
import { type FetchWorld, fetchWorld, finishDraft, newDraft } from './from-bucket.ts';
import { noteOwedErasures, owedErasures } from './owed-erasures.ts';
import { openPastWorld, withBackupAt } from './past-world.ts';
import { writeNodes } from './write-moment.ts';

const PLANS = 'files/restores/';
/** This file names the plan that the folder was made from, until the bucket has lost that plan. */
const TAKEN_FILE = '.from-backup.plan';

const whole = integer(0, Number.MAX_SAFE_INTEGER);
const anyText = text(0, Number.MAX_SAFE_INTEGER);
const kind = oneOf(['noop', 'command', 'configuration']);
const addedEntry = object({ log: whole, index: whole, term: whole, timeMs: whole, kind, data: anyText });
const planSchema = object({
  timeline: text(1, 128),
  atMs: integer(0, DATE_MS_MAX),
  /** The text of `world.json`. */
  world: anyText,
  added: list(addedEntry, Number.MAX_SAFE_INTEGER),
  owedErasures: whole,
});

type Plan = ReturnType<typeof planSchema.parse>;

/** Returns the restore of the first machine. `confirm` throws if another machine has got a world meanwhile. */
export function firstPart(name: string, confirm: () => Promise<void>): FetchWorld {
  return async (bucket, start, ports) => {
    await refuseReplacedKey(bucket, start.folder);
    const added: Plan['added'][number][] = [];
    const wanted: typeof start = {
      ...start,
      here: [name],
      added(log, entries) {
        for (const { index, term, timeMs, kind: of, data } of entries)
          added.push({ log, index, term, timeMs, kind: of, data: toBase64Url(data) });
      },
    };
    await fetchWorld(bucket, wanted, ports, async (draft) => {
      await confirm();
      removeFile(draft, KEY_FILE);
      await storePlans(bucket, draft, added);
    });
  };
}

/** The machines keep their own key, because Kubernetes puts that one back at each start. */
async function refuseReplacedKey(bucket: Bucket, folder: string): Promise<void> {
  const mark = markOfKey(loadWorldKey(`${folder}/${KEY_FILE}`));
  if (!(await listNames(bucket, KEYS)).slice(0, -1).some((name) => name.endsWith(mark))) return;
  throw new StartError(
    `The world has replaced this ${KEY_FILE}, so nothing was restored. Give all machines its latest key, or a new one.`,
  );
}

async function storePlans(bucket: Bucket, draft: string, added: Plan['added']): Promise<void> {
  const file = readJson(draft, WORLD_FILE);
  const json = file.kind === 'json' ? file.value : undefined;
  const { topology, here = [] } = parseWorld(draft, json);
  const { timeline, rewind, nodes } = topology;
  const moment = { timeline: timeline?.id, atMs: rewind?.kept?.toMs };
  const plan = { ...moment, world: JSON.stringify(json), added, owedErasures: owedErasures(draft) };
  planSchema.parse(plan, 'plan');
  const stale = await listNames(bucket, PLANS);
  if (stale.length > 0) valueOf(await bucket.remove(stale.map((name) => PLANS + name)));
  for (const key of nodes.flatMap(({ name }) => (here.includes(name) ? [] : (planOf(topology, name) ?? []))))
    await putJson(bucket, key, plan);
}

/** Returns where a restored world would have this node's plan. A node that was drained or replaced since has none. */
export function planOf({ nodes, rewind }: Topology, name: string): string | undefined {
  const node = nodes.find((each) => each.name === name);
  return node && rewind?.branch && `${PLANS}${rewind.branch.id}-${node.id}`;
}

/** Whether the bucket still has this plan. Throws `BackupError`. */
export async function hasPart(bucket: Bucket, key: string): Promise<boolean> {
  return valueOf(await bucket.get(key)) !== undefined;
}

/** Returns the restore of any other machine. */
export function laterPart(key: string, name: string): FetchWorld {
  return async (bucket, start, ports) => {
    const { address } = start;
    const plan = (await getJson(bucket, key, { parse: readPlan })) ?? missing(key);
    const { timeline, atMs } = plan;
    ports.terminal.note(`Fetching the part of ${name} as it was at ${timeText(atMs)} …\n`);
    const draft = newDraft(start.folder);
    const past = await openPastWorld(bucket, { address, timeline, atMs }, draft);
    const changed = unusable(`it no longer has the restored moment, ${timeText(atMs)}`);
    if (past.atMs !== atMs || past.cut.timeline !== timeline) throw changed;
    const world = { ...parseWorld(draft, plan.world), here: [name] };
    await writeNodes(world, { bucket, past, ports }, ({ number }, stored) => {
      const added = plan.added.filter(({ log }) => log === number);
      if (added[0] !== undefined && added[0].index !== endOfState(stored).index + 1) throw changed;
      return added.map(({ log: _, ...entry }) => entry);
    });
    if (plan.owedErasures > 0 || plan.added.length > 0) noteOwedErasures(draft, plan.owedErasures);
    saveWorld(world);
    if (!(await hasPart(bucket, key))) throw unusable('a later restore has replaced this one');
    publishJson(draft, TAKEN_FILE, { address, key });
    finishDraft(start, timeText(atMs));
    ports.terminal.note(`Restored the part of ${name}.\n`);
  };
}

/** It also reads the texts in the plan, so that `getJson` reports their damage before any download. */
function readPlan(value: unknown, path: string) {
  const plan = planSchema.parse(value, path);
  const added = plan.added.map((entry) => ({ ...entry, data: fromBase64Url(entry.data) }));
  return { ...plan, world: JSON.parse(plan.world) as unknown, added };
}

/** Removes the plan that this folder was made from. Throws `StartError` if the bucket fails, and no node may start. */
export async function confirmPart(folder: string, { terminal }: CommandPorts): Promise<void> {
  if (!hasFile(`${folder}/${TAKEN_FILE}`)) return;
  const file = readJson(folder, TAKEN_FILE);
  const { address, key }: Readonly<Record<string, unknown>> = file.kind === 'json' ? Object(file.value) : {};
  if (typeof address !== 'string' || typeof key !== 'string' || !key.startsWith(PLANS))
    throw new StartError(`${TAKEN_FILE} in ${folder} is damaged. Empty the folder, and start this machine again.`);
  await withBackupAt(address, async (bucket) => valueOf(await bucket.remove([key])));
  removeFile(folder, TAKEN_FILE);
  terminal.note('This machine has its part of the restore, and starts its node.\n');
}
