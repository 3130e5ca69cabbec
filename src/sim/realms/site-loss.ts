// Destroys one realm's site in a simulated world, and restores it as `bluemarble realm restore` does.
//
// `realm-run.ts` calls it. The world ships its backup to a bucket in memory, and each new node fetches from there.
import { invariant } from '../../base/errors.ts';
import type { NodeId } from '../../base/id.ts';
import type { Bucket } from '../../runtime/ports.ts';
import { findLogsAt } from '../../services/backup/logs-at-moment.ts';
import { listBackup } from '../../services/backup/reader.ts';
import type { TopologyChange } from '../../services/changes/changes.ts';
import { type RestoreRealm, siteNodes } from '../../services/changes/restored-realm.ts';
import { editWithoutLog } from '../../services/changes/without-log.ts';
import { writeRealmDisks } from '../../services/restore/realm-disks.ts';
import { findRealmMoment } from '../../services/restore/realm-moment.ts';
import { shardsOf } from '../../services/topology/homes.ts';
import { restoreAwaiting, restoresIn } from '../../services/topology/realm-restores.ts';
import { findRealm } from '../../services/topology/realms.ts';
import type { Topology } from '../../services/topology/topology.ts';
import { decodeReply, encodeQuery } from '../../wire/calls/command.ts';
import { MemoryBucket } from '../machine/bucket.ts';
import type { SiteLossPlan } from '../plan/plan.ts';
import type { SimulatedGame } from '../simulate/game.ts';
import { wallMsOf } from '../simulate/simulated-client.ts';

const LOOK_MS = 250;
const DAY_MS = 86_400_000;
/** Faults of the plan end long before this. */
const WAIT_MS_MAX = 60_000;

export class SiteLoss {
  /** The virtual times at which the site was lost, and at which all its new nodes had been ready. */
  lostMs = Infinity;
  backMs = Infinity;
  /** The realm went back to this time, in Unix ms. */
  momentMs = 0;
  /** Lists the players whose slots no other realm had, if the site had the hub. */
  inHub: readonly number[] = [];
  readonly realm: string;
  readonly #game: SimulatedGame;
  readonly #plan: SiteLossPlan;
  readonly #note: (what: string) => void;
  readonly #bucket: Bucket;

  /** Call it before the game starts. The losses of one game share a bucket. */
  constructor(game: SimulatedGame, plan: SiteLossPlan, note: (what: string) => void) {
    [this.#game, this.#plan, this.#note, this.realm] = [game, plan, note, plan.realm];
    const { world } = game.judged.cluster;
    this.#bucket = world.backup?.bucket ?? new MemoryBucket();
    world.backup = { bucket: this.#bucket, limits: undefined };
  }

  /** Resolves once the bucket has a moment. */
  async startBackup(): Promise<void> {
    const backup = { to: '/simulated', keepMs: DAY_MS };
    await this.#until('the backup starts', async () =>
      requestChange(this.#game, { kind: 'set-backup', backup, id: 'simulated' }),
    );
    await this.#until('the backup has a moment', async () =>
      (await listBackup(this.#bucket)).some(({ spans }) => spans.length > 0),
    );
  }

  /** The plan's times count from this call. */
  async happen(players: readonly number[]): Promise<void> {
    const [game, { atMs, forMs, bootMs }] = [this.#game, this.#plan];
    const { cluster, queue } = game.judged;
    await game.wait(atMs);
    const lost = siteNodes(this.#now, this.#realm);
    this.#note(`the site of ${this.realm} is lost`);
    this.lostMs = queue.nowMs;
    for (const { id } of lost) cluster.remove(id, true);
    if (this.#realm.site === null) this.inHub = players.filter((player) => !this.#isAtHome(player));
    game.relink();
    await game.wait(forMs);
    await this.#until('the restore begins', () => this.#begin(lost.map(({ id, host }) => ({ id, host }))));
    const awaited = restoresIn(this.#now).flatMap((restore) => restore.awaited);
    await Promise.all(awaited.map((node, at) => this.#boot(node, bootMs[at] ?? 1)));
    await this.#until('the realm is back', async () => restoresIn(this.#now).length === 0);
    this.backMs = queue.nowMs;
    this.#note(`${this.realm} is back`);
  }

  #isAtHome(player: number): boolean {
    const query = encodeQuery({ player, call: 'market.books', args: new Uint8Array(0) });
    const { cluster } = this.#game.judged;
    return shardsOf(this.#now).some(({ number }) => {
      const machine = cluster.globals.get(cluster.leaderOf(number) ?? 0)?.machines.get(number);
      return machine !== undefined && decodeReply(machine.query(query, 0, wallMsOf(cluster))).kind === 'done';
    });
  }

  async #begin(nodes: RestoreRealm['nodes']): Promise<boolean> {
    const { later, ...moment } = await findRealmMoment(this.#bucket, this.#now, this.#realm);
    const nowMs = wallMsOf(this.#game.judged.cluster);
    const change: RestoreRealm = { kind: 'restore-realm', realm: this.realm, nodes, nowMs, ...moment };
    this.momentMs = moment.atMs;
    this.#note(`restore-realm ${this.realm}, ${nowMs - moment.atMs} ms back`);
    const next = editWithoutLog(later ?? this.#now, change, this.#game.judged.operator.facts);
    if (next === undefined) return requestChange(this.#game, change);
    invariant(typeof next !== 'string', `the restore is accepted: ${String(next)}`);
    this.#tell(next);
    return restoresIn(this.#now).length > 0;
  }

  async #boot(node: NodeId, afterMs: number): Promise<void> {
    const { judged } = this.#game;
    await this.#game.wait(afterMs);
    const restore = restoreAwaiting(this.#now, node);
    invariant(restore !== undefined, 'a node is awaited until it has run');
    const diskOf = judged.cluster.diskOf.bind(judged.cluster);
    await writeRealmDisks(this.#now, restore, await findLogsAt(this.#bucket, restore), { node, world: '', diskOf });
    judged.noteRestored([node]);
    judged.cluster.startFilled(node);
  }

  /** Supervisors give their nodes a topology that these lack. */
  #tell(topology: Topology): void {
    const { cluster } = this.#game.judged;
    for (const [id, node] of cluster.running()) cluster.life(id)?.take('order', () => void node.adopt(topology));
  }

  async #until(what: string, isSo: () => Promise<boolean>): Promise<void> {
    const { queue, verdicts } = this.#game.judged;
    const endMs = queue.nowMs + WAIT_MS_MAX;
    while (!(await isSo())) {
      if (queue.nowMs > endMs) verdicts.broken('GROW', `no end of waiting until ${what}`);
      await this.#game.wait(LOOK_MS);
      this.#tell(this.#now);
    }
  }

  get #realm(): NonNullable<Topology['realms']>[number] {
    const realm = findRealm(this.#now, this.realm);
    invariant(realm !== undefined, `the world has the realm ${this.realm}`);
    return realm;
  }

  get #now(): Topology {
    return this.#game.judged.cluster.world.topology;
  }
}

/** Asks one node for a change, while time passes. Returns whether the topology has it. */
export async function requestChange(game: SimulatedGame, change: TopologyChange): Promise<boolean> {
  let kind: string | undefined;
  void game.judged.operator.request(change).then((result) => (kind = result.kind));
  while (kind === undefined) await game.wait(LOOK_MS / 5);
  return kind === 'done';
}
