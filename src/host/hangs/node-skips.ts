// A node's side of hanging rules: it starts the watchdog, and accepts the skips in the world's folder.
//
// `run-node.ts` creates it before any log opens.
// Invariant: a node accepts a skip only if its copy hasn't finished that entry. Nodes connect only if they have accepted
// the same skips. So a copy that finished an entry never works with one that skipped it.
import { systemClock } from '../../adapters/node/clock.ts';
import { openFolder, setAside } from '../../adapters/node/files/disk.ts';
import { namesIn, publishJson, readJson } from '../../adapters/node/files/process-files.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { startWatchdog } from '../../adapters/node/processes/watchdog.ts';
import { HANG_PAUSE_MS, HANGS_MAX, skipInReads, skipKey } from '../../base/running-rule.ts';
import { COPIES_FOLDER } from '../../runtime/copy-journal.ts';
import { outcomeFilesOf, OUTCOMES_FOLDER } from '../../runtime/outcomes/outcome-files.ts';
import type { Clock, Logger } from '../../runtime/ports.ts';
import type { LiveFeatures } from '../../services/topology/live-features.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { Skip } from '../../wire/status/hangs.ts';
import { codeFolder } from '../core/kept-code.ts';
import { keptSkips, missingSkips, skipId } from '../core/kept-skips.ts';
import { describeRun } from '../status/hanging-rules.ts';
import { hasFinished, holderNames, noteFinished } from './finished-entries.ts';

const ACCEPTED = 'accepted-skips.json';

export interface NodeSkipsOptions {
  readonly name: string;
  readonly worldFolder: string;
  /** The node's own folder. */
  readonly data: string;
  readonly live: Pick<LiveFeatures, 'digest' | 'watch' | 'skip'>;
  readonly logger: Logger;
}

/**
 * Accepts a skip for a stopped node that hasn't finished the entry. A restore may replace its copy before it starts.
 * The restored copy is past the entry, so the node would give it up.
 */
export function acceptAhead(nodeFolder: string, skip: Skip): void {
  if (namesIn(nodeFolder).length > 0) publishJson(nodeFolder, ACCEPTED, [...acceptedIn(nodeFolder), skipId(skip)]);
}

/** Applies the skips of queries and of other work outside entries, if they name this code. */
export function followReadSkips(skips: readonly Skip[], digest: string, paused: Iterable<string> = []): void {
  const keys = readsOf(skips, digest).map(({ rule, isOff, player, event }) =>
    skipKey(rule, isOff ? undefined : event || player),
  );
  skipInReads(new Set([...keys, ...Array.from(paused, (rule) => skipKey(rule))]));
}

function readsOf(skips: readonly Skip[], digest: string): readonly Skip[] {
  return skips.filter(({ index, code }) => index === 0 && code === digest);
}

/** Also pauses a rule that hangs again and again outside entries, as a log does for its entries. */
export class ReadSkips {
  readonly #clock: Clock;
  /** The skips that each rule had at its last pause. */
  readonly #counts = new Map<string, number>();
  readonly #paused = new Set<string>();
  #last: { readonly skips: readonly Skip[]; readonly digest: string } = { skips: [], digest: '' };

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  follow(skips: readonly Skip[], digest: string): void {
    if (digest !== this.#last.digest) for (const known of [this.#counts, this.#paused]) known.clear();
    this.#last = { skips, digest };
    for (const [rule, { length }] of Map.groupBy(readsOf(skips, digest), (skip) => skip.rule)) {
      if (length <= (this.#counts.get(rule) ?? HANGS_MAX)) continue;
      this.#counts.set(rule, length);
      this.#paused.add(rule);
      this.#clock.wakeAt(this.#clock.monotonicMs() + HANG_PAUSE_MS, () => {
        this.#paused.delete(rule);
        this.follow(this.#last.skips, this.#last.digest);
      });
    }
    followReadSkips(skips, digest, this.#paused);
  }
}

function acceptedIn(nodeFolder: string): readonly unknown[] {
  const found = readJson(nodeFolder, ACCEPTED);
  return found.kind === 'json' && Array.isArray(found.value) ? found.value : [];
}

export class NodeSkips {
  /** Names the skipped entries, for the handshake with other nodes. It's empty if there are none. */
  mark = '';
  readonly #o: NodeSkipsOptions;
  #skips: readonly Skip[] = [];
  readonly #reads = new ReadSkips(systemClock);
  #isWatched = false;

  /** Throws `StartError` if this node has finished a group's entry that the world has skipped. */
  constructor(options: NodeSkipsOptions, topology: Topology) {
    this.#o = options;
    this.#accept(keptSkips(codeFolder(options.worldFolder)), topology);
    options.live.watch(() => this.#followCode());
  }

  /**
   * Accepts new skips while the node runs. Returns the nodes that hold their entries, whose connections must start over.
   * If this node is among them, it has accepted nothing and must restart.
   */
  refresh(topology: Topology): readonly string[] {
    const skips = keptSkips(codeFolder(this.#o.worldFolder));
    const holders = missingSkips(this.#skips, skips).flatMap((skip) => holderNames(topology, skip));
    if (!holders.includes(this.#o.name)) this.#accept(skips, topology);
    return holders;
  }

  #accept(skips: readonly Skip[], topology: Topology): void {
    const { data, name, live } = this.#o;
    const accepted = acceptedIn(data);
    const ofEntries = skips.filter(({ index }) => index > 0);
    const ids = ofEntries.map(skipId);
    if (accepted.some((id) => !ids.includes(String(id)))) {
      throw new StartError(
        `${name} has skipped an entry whose file is missing. Copy code/skip-*.json from another machine, or from a backup.`,
      );
    }
    const added = ofEntries.filter((skip) => !accepted.includes(skipId(skip)));
    for (const skip of added)
      if (holderNames(topology, skip).includes(name) && hasFinished(data, topology, skip)) this.#giveUp(skip, topology);
    if (added.length > 0) publishJson(data, ACCEPTED, ids);
    this.#skips = skips;
    this.mark = ids.join();
    live.skip(ofEntries);
    this.#followCode();
  }

  /** A region's copy can start empty. A group's member can't, because it would forget its votes. */
  #giveUp(skip: Skip, topology: Topology): void {
    const { data, name, logger } = this.#o;
    const cause = `${name} has finished ${describeRun(topology, skip)}, which the other copies have skipped`;
    const region = topology.regions.find(({ number }) => number === skip.log)?.name;
    if (region === undefined)
      throw new StartError(`${cause}. Its copy differs, and must not serve. Run \`bluemarble node replace ${name}\`.`);
    logger.log('error', 'copy-damaged-and-set-aside', { region, cause });
    // A crash between the next steps must not lose the reason for them.
    noteFinished(data, skip);
    setAside(`${data}/${COPIES_FOLDER}`, region);
    const outcomes = openFolder(`${data}/${OUTCOMES_FOLDER}`);
    for (const file of outcomeFilesOf(outcomes, region)) outcomes.remove(file.name);
  }

  #followCode(): void {
    const { data, live } = this.#o;
    this.#reads.follow(this.#skips, live.digest);
    if (this.#isWatched || live.digest === '') return;
    this.#isWatched = true;
    startWatchdog(data, (entry) => noteFinished(data, entry));
  }
}
