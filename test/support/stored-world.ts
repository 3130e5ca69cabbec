// All logs of a world in one process. They take one world file after another, as `publish` plans and orders it.
import assert from 'node:assert/strict';
import { remembered, todaysStock } from '../../src/host/core/kept-code.ts';
import { planChange, type FormerWorld } from '../../src/host/core/world-change.ts';
import { stockFeatures, worldFeatures } from '../../src/presets/registry.ts';
import { withAllFeatures } from '../../src/presets/world-topology.ts';
import type { AppliedEntry } from '../../src/protocols/state-machine.ts';
import { logRules, type WorldCode } from '../../src/services/topology/log-rules.ts';
import { SavedCode } from '../../src/services/topology/saved-code.ts';
import { surroundingsOf } from '../../src/services/topology/surroundings.ts';
import { logFeaturesOf, seedTopology, type Topology } from '../../src/services/topology/topology.ts';
import { decodeReply } from '../../src/wire/calls/command.ts';
import type { Feature } from '../../src/world/core/feature.ts';
import { createVersionedMachine } from '../../src/world/group-machine.ts';
import { AskedGroup } from './asked-group.ts';
import { LogLinks } from './log-links.ts';

export const [ECONOMY, GUILD, EU, ASIA] = [2, 3, 103, 104];

class RecordedLog extends AskedGroup {
  readonly entries: AppliedEntry[] = [];

  override apply(command: Uint8Array): Uint8Array {
    this.entries.push({ index: this.index + 1, timeMs: this.timeMs, command });
    return super.apply(command);
  }
}

export class StoredWorld {
  readonly links: LogLinks;
  stored: FormerWorld;
  readonly #logs: ReadonlyMap<number, RecordedLog>;
  readonly #saved = new SavedCode();
  #code: WorldCode;
  #files = 0;

  /** `topology` replaces that of a new world. */
  constructor(own: readonly Feature[], topology: Topology = withAllFeatures(seedTopology({ world: 'stored' }), own)) {
    this.stored = this.#keep(own, topology);
    this.#code = this.#start();
    const logOf = (number: number): RecordedLog =>
      new RecordedLog([...stockFeatures, ...own], undefined, () => this.#open(number).machine);
    this.#logs = new Map([...logFeaturesOf(topology).keys()].map((number) => [number, logOf(number)]));
    this.links = new LogLinks(this.#logs);
    assert.deepEqual(this.#changeRules(), []);
  }

  get code(): WorldCode {
    return this.#code;
  }

  log(number: number): AskedGroup {
    return this.links.log(number);
  }

  /** Returns a copy of the states of a log's features. */
  partsOf(number: number) {
    const copy = this.#open(number);
    copy.machine.restore(this.log(number).machine.snapshot());
    return copy.parts();
  }

  entriesOf(number: number): readonly AppliedEntry[] {
    return this.#logs.get(number)?.entries ?? [];
  }

  /** Returns the sentences of the logs that refuse the file. */
  publish(own: readonly Feature[], retired: readonly string[] = []): readonly string[] {
    const { topology } = planChange(this.stored, { file: 'world.ts', features: own, retired, digest: 'next' });
    this.stored = this.#keep(own, topology);
    return this.#changeRules();
  }

  /** Publishes the current file again. */
  repeat(): readonly string[] {
    this.#saved.want(this.stored.own?.digest ?? '', logFeaturesOf(this.stored.topology));
    return this.#changeRules();
  }

  /** Starts nodes that know only the current file. They must reach the same state by a replay and from a snapshot. */
  restart(): void {
    this.#code = this.#start();
    for (const [number, log] of this.#logs) {
      const [snapshot, replayed] = [log.machine.snapshot(), this.#open(number).machine];
      for (const entry of log.entries) replayed.apply(entry);
      assert.deepEqual(replayed.snapshot(), snapshot, `log ${number} replays as it was decided`);
      log.restart();
      assert.deepEqual(log.machine.snapshot(), snapshot);
    }
  }

  #keep(own: readonly Feature[], topology: Topology): FormerWorld {
    const digest = `file-${(this.#files += 1)}`;
    this.#saved.keep(digest, worldFeatures(own));
    this.#saved.want(digest, logFeaturesOf(topology));
    const record = remembered({ file: 'world.ts', features: own, digest });
    return { folder: '/world', topology, own: record, stock: todaysStock(own) };
  }

  #start(): WorldCode {
    const studio = this.#saved.begin();
    return { features: this.#saved.featuresOf(studio.digest), studio };
  }

  #open(number: number) {
    const { topology } = this.stored;
    const plan = [...topology.groups, ...topology.regions].find((each) => each.number === number) ?? assert.fail();
    const failed = ({ cause }: { readonly cause: unknown }): never => assert.fail(String(cause));
    return createVersionedMachine(logRules(plan, this.#code), surroundingsOf(topology, number), failed);
  }

  #changeRules(): readonly string[] {
    return [...this.#logs.values()].flatMap((log) => {
      const command = log.machine.opening?.();
      const reply = command && decodeReply(log.apply(command));
      return reply?.kind === 'rejected' ? [reply.detail ?? reply.reason] : [];
    });
  }
}
