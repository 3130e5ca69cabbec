// Records what a dashboard would be sent of a world, for `bluemarble replay` and for any page to look at later.
//
// A drill opens one. It is a page that always keeps up, so that a story is exactly what somebody would have seen.
import type { Clock, PlayerLink } from '../../runtime/ports.ts';
import { crowdLine, frameLine, storyHead } from '../../wire/page/story.ts';
import { CROWD, decodeCrowd, type Dot, type HappeningKind, type LookBody } from '../../wire/page/watch.ts';
import type { PageBroadcaster } from './page-broadcaster.ts';
import type { Feature } from '../../world/core/feature.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { NodeStatus } from '../../wire/status/status.ts';
import { viewOf } from '../status/view.ts';
import { Happenings } from './happenings.ts';
import { factsOf, standingsOf, underWay } from './page-facts.ts';
import { CrowdView } from './page-stream.ts';

const LOOK = '{"kind":"look"';

/** Takes line after line. */
export interface Lines {
  add(line: string): void;
  close(): void;
}

export class StoryWriter implements PlayerLink {
  readonly number = 0;
  readonly #broadcaster: PageBroadcaster;
  readonly #lines: Lines;
  readonly #clock: Clock;
  #looks = 0;

  constructor(o: {
    readonly broadcaster: PageBroadcaster;
    readonly lines: Lines;
    readonly clock: Clock;
    readonly title: string;
  }) {
    this.#broadcaster = o.broadcaster;
    this.#lines = o.lines;
    this.#clock = o.clock;
    o.lines.add(storyHead(o.title));
    o.broadcaster.opened(this);
  }

  end(): void {
    this.#broadcaster.closed(this);
    this.#lines.close();
  }

  sendText(text: string): boolean {
    this.#lines.add(`{"atMs":${this.#clock.wallMs()},"frame":${text}}`);
    if (!text.startsWith(LOOK)) return true;
    this.#looks += 1;
    // The broadcaster has not yet counted it as sent.
    queueMicrotask(() => this.#broadcaster.text(this, JSON.stringify({ seen: this.#looks })));
    return true;
  }

  sendBinary(bytes: Uint8Array): boolean {
    if (bytes[0] === CROWD) this.#lines.add(crowdLine(this.#clock.wallMs(), decodeCrowd(bytes)));
    return true;
  }

  queuedBytes(): number {
    return 0;
  }

  close(): void {}
}

// The story of a world that had no supervisor: made of what its nodes were like at some moments. Pure: lines go to
// whoever takes them.

interface Sampled {
  readonly statuses: ReadonlyMap<string, NodeStatus>;
  readonly players: readonly Dot[];
}

export class SampledStory {
  readonly #topology: Topology;
  readonly #facts: ReturnType<typeof factsOf>;
  readonly #add: (line: string) => void;
  readonly #happenings = new Happenings();
  readonly #crowd = new CrowdView();
  #crowdVersion = 0;
  #looks = 0;
  #reported = 0;

  constructor(o: {
    readonly title: string;
    readonly topology: Topology;
    readonly features: readonly Feature[];
    add(line: string): void;
  }) {
    this.#topology = o.topology;
    this.#facts = factsOf(o.topology, { all: o.features, own: [] }, '');
    this.#add = o.add;
    o.add(storyHead(o.title));
    o.add(frameLine(0, this.#facts));
  }

  happened(kind: HappeningKind, text: string, atMs: number): void {
    this.#happenings.add(kind, text, atMs);
  }

  looked({ statuses, players }: Sampled, atMs: number): void {
    this.#looks += 1;
    const happenings = this.#happenings.list.filter(({ number }) => number > this.#reported);
    this.#reported = happenings.at(-1)?.number ?? this.#reported;
    const body = this.#bodyOf(statuses, atMs);
    this.#add(frameLine(atMs, { kind: 'look', number: this.#looks, happenings, body }));
    this.#crowd.notify(
      this.#topology.regions.map((_, region) => region),
      players,
    );
    const { version, frames } = this.#crowd.since(this.#crowdVersion);
    this.#crowdVersion = version;
    for (const frame of frames) this.#add(crowdLine(atMs, decodeCrowd(frame)));
  }

  #bodyOf(statuses: ReadonlyMap<string, NodeStatus>, atMs: number): LookBody {
    const nodes = this.#topology.nodes.map(({ name }) => {
      const condition = statuses.has(name) ? ('up' as const) : ('down' as const);
      return { name, condition, pid: undefined, selfExits: 0, outsideEnds: 0, cause: undefined };
    });
    const around = { upMs: atMs, nodes, leaderChanges: 0, linkFaults: [], crowd: undefined };
    return {
      atMs,
      view: viewOf(this.#topology, { atMs, statuses, audits: new Map() }, undefined, around),
      standings: standingsOf(this.#topology, this.#facts.features, { statuses }),
      invariants: [],
      audits: [],
      underWay: underWay(statuses, []),
      crowdAtMs: this.#topology.regions.map(() => atMs),
    };
  }
}
