// Runs three realms as whole nodes in one process, with a backup in memory.
import assert from 'node:assert/strict';
import type { NodeId } from '../../../src/base/id.ts';
import { BackupWatch } from '../../../src/host/status/backup-watch.ts';
import { feature, t, table, takes, tilemaps, world } from '../../../src/index.ts';
import { worldFeatures } from '../../../src/presets/registry.ts';
import { firstTopology, withAllFeatures } from '../../../src/presets/world-topology.ts';
import type { WorldCut } from '../../../src/services/backup/reader.ts';
import { findLogsAt } from '../../../src/services/backup/logs-at-moment.ts';
import { withChange } from '../../../src/services/changes/changes.ts';
import { siteNodes } from '../../../src/services/changes/restored-realm.ts';
import { editWithoutLog } from '../../../src/services/changes/without-log.ts';
import { writeRealmDisks } from '../../../src/services/restore/realm-disks.ts';
import { findRealmMoment } from '../../../src/services/restore/realm-moment.ts';
import type { EmptyDisks } from '../../../src/services/restore/write-disks.ts';
import { restoresIn } from '../../../src/services/topology/realm-restores.ts';
import { withFirstRealms } from '../../../src/services/changes/first-realms.ts';
import { logsOf } from '../../../src/services/changes/unfinished-changes.ts';
import { type BackupPlan, withBackup } from '../../../src/services/topology/backup-plan.ts';
import { findRealm, nodesOfRealm, realmHolding } from '../../../src/services/topology/realms.ts';
import { rewindByLoss } from '../../../src/services/topology/rewind.ts';
import type { Topology } from '../../../src/services/topology/topology.ts';
import { MemoryBucket } from '../../../src/sim/machine/bucket.ts';
import { VirtualDisk } from '../../../src/sim/machine/disk.ts';
import type { LoggedIn } from '../../../src/wire/calls/calls.ts';
import type { BackupView } from '../../../src/wire/status/world-view.ts';
import { openCopyStorage } from '../../support/copy-storage.ts';
import { SeedWorld } from '../../support/seed-world.ts';
import type { TestLink } from '../../support/tiny-world.ts';

export const REALMS = ['eu', 'asia', 'us'] as const;
export type Realm = (typeof REALMS)[number];

const town = { rows: ['....'], objects: [{ type: 'spawn', x: 0.5, y: 0.5 }] };
const field = feature('regional', { maps: tilemaps({ town }, { start: 'town', realms: true }) });
const diary = feature('linearizable', {
  pages: table({ player: t.player.key, words: t.text(40).personal }).ownedBy('player'),
}).commands({
  write: takes({ words: t.text(40) }, ({ pages, player }, { words }) => void pages.put({ player, words })),
});
const game = world({ field, diary }, { topology: 'small', stock: [] });

export class RealmWorld {
  readonly bucket = new MemoryBucket();
  readonly seed: SeedWorld;
  /** The bucket takes nothing from these nodes. */
  readonly #muted = new Set<NodeId>();
  /** These nodes find another owner at their next read. */
  readonly superseded = new Set<NodeId>();
  /** Has the words that each realm has confirmed, with their times. */
  readonly written = new Map<Realm, { words: string; atMs: number }[]>();
  readonly #players = new Map<Realm, { link: TestLink; session: number; calls: number }>();

  readonly #backup: BackupPlan;
  /** It has the nodes of the last restored realm. */
  #restored: Topology | undefined;

  constructor(keepMs: number) {
    this.#backup = { to: '/b', keepMs };
    const away = Object.assign(new MemoryBucket(), { trouble: 'no route' });
    const first = withAllFeatures(firstTopology({ world: 'realms' }, game), game);
    const topology = withFirstRealms(first, REALMS, worldFeatures(game));
    const nodes = topology.nodes.map((node) => ({ ...node, host: `machine-${node.id}` }));
    const { bucket } = this;
    this.seed = new SeedWorld({ ...topology, nodes }, game, undefined, (id) => ({
      openStore: () => openCopyStorage(new VirtualDisk()),
      openBucket: (_address, superseded) => ({
        put: (key, bytes) => (this.#muted.has(id) ? away.put(key, bytes) : bucket.put(key, bytes)),
        get: (key) => (this.superseded.has(id) && superseded(), bucket.get(key)),
        list: (prefix, range) => bucket.list(prefix, range),
        remove: (keys) => bucket.remove(keys),
        close: () => bucket.close(),
      }),
    }));
  }

  /** Starts the backup, and gives each realm a player who has played for a while. */
  static async start(keepMs: number = 86_400_000): Promise<RealmWorld> {
    const made = new RealmWorld(keepMs);
    const { seed } = made;
    await seed.clock.live(3_000);
    await made.setBackup(made.#backup);
    for (const realm of REALMS) {
      const link = seed.link(made.nodesOf(realm)[0]);
      const args = { name: `from-${realm}`, password: 'long enough' };
      const { session } = (await made.#call(link, 'account.register', args, realm.padEnd(16, '-'))) as LoggedIn;
      await made.#call(link, 'holdings.open', null, `${session}.1`);
      made.#players.set(realm, { link, session, calls: 1 });
    }
    await made.play(10, REALMS);
    return made;
  }

  nodesOf(realm: Realm): readonly [NodeId, ...NodeId[]] {
    const topology = this.#restored ?? this.seed.topology;
    return nodesOfRealm(topology, findRealm(topology, realm)).map(({ id }) => id) as [NodeId, ...NodeId[]];
  }

  logsOf(realm: Realm): readonly number[] {
    const { topology } = this.seed;
    return logsOf(topology).flatMap(({ number }) => (realmHolding(topology, number)?.name === realm ? number : []));
  }

  /** The player of each of these realms writes once a second. */
  async play(seconds: number, realms: readonly Realm[]): Promise<void> {
    const { clock } = this.seed;
    for (let left = seconds; left > 0; left--) {
      for (const realm of realms) {
        const player = this.#players.get(realm) ?? assert.fail();
        const words = `${realm} page ${++player.calls}.`;
        await this.#call(player.link, 'diary.write', { words }, `${player.session}.${player.calls}`);
        this.written.set(realm, [...(this.written.get(realm) ?? []), { words, atMs: clock.wallMs() }]);
      }
      await clock.live(1_000);
    }
  }

  /** The realm's nodes lose their links to other realms, and the bucket fails them. */
  silence(realm: Realm): void {
    for (const node of this.nodesOf(realm)) this.#muted.add(node);
    this.cutOff(realm);
  }

  /** The realm's nodes still reach the bucket. */
  cutOff(realm: Realm): void {
    const own = this.nodesOf(realm);
    for (const node of own)
      for (const other of this.seed.nodes.keys()) if (!own.includes(other)) this.seed.network.cut(node, other);
  }

  /** An operator gives up the last node of `realm`, and tells the other nodes of `told`. Their players log in again. */
  async acceptLoss(realm: Realm, told: readonly Realm[]): Promise<void> {
    const [{ seed }, node] = [this, this.nodesOf(realm).at(-1) ?? assert.fail()];
    await seed.stop(node);
    const { lost = [], rewind } = this.topology;
    this.tell(told, { ...this.topology, lost: [...lost, node], rewind: rewindByLoss(rewind, seed.clock.wallMs()) });
    await seed.clock.live(5_000);
    await this.logIn(told);
  }

  /** The realm's machines are gone, and upload nothing more. */
  async destroy(realm: Realm): Promise<void> {
    this.silence(realm);
    const { nodes, network } = this.seed;
    const lost = this.nodesOf(realm);
    await this.#awaited(Promise.all(lost.map((node) => this.seed.node(node).stop())));
    for (const node of lost) nodes.delete(node);
    for (const node of lost) for (const other of nodes.keys()) network.cut(node, other);
  }

  async #awaited<Value>(work: Promise<Value>): Promise<Value> {
    let isOver = false;
    void work.finally(() => (isOver = true));
    for (let waits = 0; !isOver; waits++) {
      assert.ok(waits < 100, 'the work never ends');
      await this.seed.clock.live(200);
    }
    return work;
  }

  /** Brings a realm back as `bluemarble realm restore` does. Returns its time. */
  async restore(name: Realm): Promise<number> {
    const [{ seed, bucket }, now] = [this, this.topology];
    const realm = findRealm(now, name) ?? assert.fail();
    const { later, ...moment } = await findRealmMoment(bucket, now, realm);
    const nodes = siteNodes(now, realm).map(({ id, host }) => ({ id, host }));
    const change = { kind: 'restore-realm', realm: name, nodes, nowMs: seed.clock.wallMs(), ...moment } as const;
    let next = editWithoutLog(later ?? now, change, { running: [] });
    if (next === undefined) {
      const changed = seed.node(this.nodesOf('eu')[0]).changeTopology((at) => withChange(at, change, { running: [] }));
      assert.equal((await this.#awaited(changed)).kind, 'done');
      next = this.topology;
    }
    const topology = typeof next === 'string' ? assert.fail(next) : (this.#restored = next);
    this.tell(REALMS, topology);
    const restore = restoresIn(topology).at(-1) ?? assert.fail();
    const diskOf: EmptyDisks['diskOf'] = (node, log) =>
      log.kind === 'group' ? diskIn(seed.disks, node) : diskIn(seed.copyDisks, `${node}/${log.name}`);
    for (const node of restore.awaited)
      await writeRealmDisks(topology, restore, await findLogsAt(bucket, restore), { node, world: '', diskOf });
    for (const node of restore.awaited) seed.start(node, topology);
    await seed.clock.live(10_000);
    assert.deepEqual(restoresIn(this.topology), []);
    return moment.atMs;
  }

  async logIn(realms: readonly Realm[]): Promise<void> {
    const { seed } = this;
    for (const each of realms) {
      const [link, args] = [seed.link(this.nodesOf(each)[0]), { name: `from-${each}`, password: 'long enough' }];
      const { session } = (await this.#call(link, 'account.logIn', args)) as LoggedIn;
      this.#players.set(each, { link, session, calls: this.#players.get(each)?.calls ?? 0 });
    }
  }

  tell(realms: readonly Realm[], topology: Topology = this.topology): void {
    for (const id of realms.flatMap((realm) => this.nodesOf(realm))) this.seed.nodes.get(id)?.adopt(topology);
  }

  /** The hub knows this topology, or else the first realm that runs. */
  get topology(): Topology {
    const [node] = REALMS.flatMap((realm) => this.seed.nodes.get(this.nodesOf(realm)[0]) ?? []);
    return node?.topology() ?? assert.fail();
  }

  /** Starts, changes or stops the backup. */
  async setBackup(plan: BackupPlan | undefined): Promise<void> {
    const hub = this.seed.node(this.nodesOf('eu')[0]);
    const changed = hub.changeTopology((now) => withBackup({ ...now, backupId: 'first' }, plan));
    await this.seed.clock.live(1_000);
    assert.equal((await this.#awaited(changed)).kind, 'done');
  }

  heal(): void {
    const all = [...this.seed.nodes.keys()];
    for (const node of this.#muted)
      for (const other of all) if (!this.#muted.has(other)) this.seed.network.mend(node, other);
    this.#muted.clear();
  }

  setClocks(realm: Realm, aheadMs: number): void {
    for (const node of this.nodesOf(realm)) this.seed.aheadMs.set(node, aheadMs);
  }

  /** Returns the backup's state for an operator who reaches only these realms. */
  view(realms: readonly Realm[], watch: BackupWatch = new BackupWatch()): BackupView {
    const nodes = realms.flatMap((realm) => this.nodesOf(realm)).flatMap((id) => this.seed.nodes.get(id) ?? []);
    const statuses = nodes.map((node) => node.status());
    const topology = {
      ...this.seed.topology,
      backup: this.#backup,
      timeline: { id: statuses[0]?.backup?.timeline ?? '', rewind: null },
    };
    return watch.see(topology, statuses, this.seed.clock.wallMs()) ?? assert.fail();
  }

  /** Returns the time of the realm's last confirmed call that a cut has. */
  async lastCallIn(cut: WorldCut, realm: Realm): Promise<number> {
    const states = await Promise.all(this.logsOf(realm).map((log) => cut.read(log)));
    const parts = states.flatMap(({ snapshot, entries }) => [
      ...(snapshot ? [snapshot.state] : []),
      ...entries.map(({ data }) => data),
    ]);
    const all = Buffer.concat(parts);
    return this.written.get(realm)?.findLast(({ words }) => all.includes(words))?.atMs ?? 0;
  }

  async #call(link: TestLink, call: string, args: unknown, commandId?: string): Promise<unknown> {
    for (let tries = 20; ; tries--) {
      const outcome = await this.#try(link, { call, args, commandId });
      if (outcome?.['kind'] === 'done') return outcome['value'];
      assert.ok(outcome?.['kind'] === 'unavailable' && tries > 1, `${call}: ${JSON.stringify(outcome)}`);
      await this.seed.clock.live(500);
    }
  }

  async #try(link: TestLink, request: Parameters<TestLink['send']>[0]): Promise<ReturnType<TestLink['outcome']>> {
    const id = link.send(request);
    for (let waits = 0; waits < 500 && link.outcome(id) === undefined; waits++) await this.seed.clock.live(10);
    return link.outcome(id);
  }
}

function diskIn<Key>(disks: Map<Key, VirtualDisk>, key: Key): VirtualDisk {
  const disk = disks.get(key) ?? new VirtualDisk();
  disks.set(key, disk);
  return disk;
}
