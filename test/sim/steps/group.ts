// A group of a scenario: its log, which nobody can lose, and the process that leads it.
//
// Scenarios make them. Whoever begins to lead has the state as another member saved it, so that whatever is in no
// saved state shows. Entries are applied by the shipped machine, and due work is done as a log does it.
import type { StateMachine } from '../../../src/protocols/state-machine.ts';
import { isWorkDue, TIME_ENTRY } from '../../../src/runtime/applied-state.ts';
import type { Route, RouteAnswer } from '../../../src/services/calls/route.ts';
import { featureVersionsOf } from '../../../src/services/topology/log-rules.ts';
import type { Shape } from '../../../src/wire/calls/call-shape.ts';
import { decodeReply, encodeCommand, encodeQuery, SERVICE_SESSION_END_MS } from '../../../src/wire/calls/command.ts';
import { decodeWith, encodeWith } from '../../../src/wire/schema.ts';
import type { FeatureVersion } from '../../../src/world/core/feature-versions.ts';
import type { Feature, Surroundings } from '../../../src/world/core/feature.ts';
import { createVersionedMachine, type VersionedMachine } from '../../../src/world/group-machine.ts';
import type { RunningFeature } from '../../../src/world/core/running-features.ts';
import type { VirtualProcess } from '../../../src/sim/machine/process.ts';
import type { Harness } from './harness.ts';
import { Dispatcher, type LedLog, type LogOutbox } from '../../../src/services/core/dispatcher.ts';
import { EventOutbox, PeerEvents, toShards } from '../../../src/services/events/event-outbox.ts';
import type { AskOutside } from '../../../src/services/sagas/outside.ts';
import { failed } from '../../../src/services/sagas/step-answer.ts';
import { type AskingFeature, SagaOutbox } from '../../../src/services/sagas/saga-outbox.ts';

/** Before whoever asked is told that nobody knows. */
const ANSWER_MS_MAX = 100;
const TICK_MS = 50;
const AGAIN_MS = 60;

type Answer = (answer: RouteAnswer) => void;

/** A log as it stood at one moment. */
export interface SavedLog {
  readonly snapshot: Uint8Array;
  readonly index: number;
}

export interface GroupOptions {
  /** The log goes on from there; absent for an empty one. */
  readonly from?: SavedLog | undefined;
  readonly here: Surroundings;
  readonly features: readonly Feature[];
  /** More that its leader does; returns what is called whenever somebody was answered. */
  readonly leads?: (life: VirtualProcess) => () => void;
}

export class SteppedGroup {
  term = 0;
  readonly #harness: Harness;
  readonly #o: GroupOptions;
  #machine: StateMachine;
  #versioned: VersionedMachine | undefined;
  #leader: VirtualProcess | undefined;
  #answered: () => void = () => {};
  #code = '';
  /** The features of each code that `publish` has brought. */
  readonly #published = new Map<string, readonly Feature[]>();
  #index = 0;
  #timeMs = 0;

  constructor(harness: Harness, options: GroupOptions) {
    this.#harness = harness;
    this.#o = options;
    this.#machine = this.#newMachine();
    if (options.from !== undefined) this.#machine.restore(options.from.snapshot);
    this.#index = options.from?.index ?? 0;
    harness.join(this.#log, () => {});
    harness.join(options.here.name, (life) => this.#lead(life));
  }

  /** From the next leader on it is decided by other code, which does the same. */
  changeCode(): void {
    const features = this.#featuresOf(this.#code);
    this.#code = `${this.#code}changed`;
    this.#published.set(this.#code, features);
  }

  /** The log changes to other features at once. */
  publish(features: readonly Feature[]): void {
    this.#code = `file ${this.#published.size}`;
    this.#published.set(this.#code, features);
    this.#takeCode();
  }

  save(): SavedLog {
    return { snapshot: this.#machine.snapshot(), index: this.#index };
  }

  /** What its log begins with, before anybody leads it. */
  found(command: Uint8Array): void {
    this.#apply(command);
  }

  /** Asks whoever leads. The answer comes once: that nobody knows, if nothing is heard in time. */
  ask(asker: VirtualProcess, command: Uint8Array, answer: Answer): void {
    const heard = inTime(asker, answer);
    this.#harness.send(this.#o.here.name, () => {
      this.propose(command, (said) => {
        this.#harness.send(asker, () => heard(said));
        this.#answered();
      });
    });
  }

  /** Asks again until `takes` accepts a reply, as a client does. */
  askUntil(asker: VirtualProcess, command: Uint8Array, takes: (reply: Uint8Array) => boolean): void {
    this.ask(asker, command, (answer) => {
      if (answer.kind === 'answered' && takes(answer.reply)) return;
      asker.clock.wakeAt(asker.clock.monotonicMs() + AGAIN_MS, () => this.askUntil(asker, command, takes));
    });
  }

  /** A query, answered by whoever leads. */
  query(asker: VirtualProcess, request: Uint8Array, answer: Answer): void {
    const heard = inTime(asker, answer);
    this.#harness.send(this.#o.here.name, () => {
      const reply = this.read(request);
      this.#harness.send(asker, () => heard({ kind: 'answered', reply }));
    });
  }

  /** Its leader appends a command. */
  propose(command: Uint8Array, answer: Answer): void {
    const leader = this.#leader;
    if (leader === undefined) return;
    const heard = inTime(leader, answer);
    this.#harness.send(this.#log, () => {
      const reply = this.#apply(command);
      this.#harness.send(leader, () => heard({ kind: 'answered', reply }));
    });
  }

  /** All that its log has, which nobody can undo. */
  get committed(): number {
    return this.#index;
  }

  /** Its features with their states, as its leader has them. */
  get parts(): readonly RunningFeature[] {
    return this.#versioned?.parts() ?? [];
  }

  read(request: Uint8Array): Uint8Array {
    return this.#machine.query(request, this.#index, Math.max(this.#timeMs, this.#harness.wallMs));
  }

  /** What a player is told; 0: one of our services. */
  see<Args, Value>(player: number, call: string, shape: Shape<Args, Value>, args: Args): Value | undefined {
    const reply = decodeReply(this.read(encodeQuery({ player, call, args: encodeWith(shape.args, args) })));
    return reply.kind === 'done' ? decodeWith(shape.value, reply.value) : undefined;
  }

  /** Its majority: it takes in entries, whoever leads. */
  get #log(): string {
    return `log of ${this.#o.here.name}`;
  }

  #apply(command: Uint8Array): Uint8Array {
    this.#index += 1;
    this.#timeMs = Math.max(this.#timeMs, this.#harness.wallMs);
    return this.#machine.apply({ index: this.#index, timeMs: this.#timeMs, command }).reply;
  }

  #lead(life: VirtualProcess): void {
    this.term += 1;
    this.#leader = life;
    this.#takeCode();
    this.#tick(life);
    this.#answered = this.#o.leads?.(life) ?? (() => {});
  }

  #takeCode(): void {
    const machine = this.#newMachine();
    machine.restore(this.#machine.snapshot());
    this.#machine = machine;
    const opening = machine.opening?.();
    if (opening !== undefined) this.#apply(opening);
  }

  #featuresOf(code: string): readonly Feature[] {
    return this.#published.get(code) ?? this.#o.features;
  }

  #tick(life: VirtualProcess): void {
    const { clock } = life;
    if (isWorkDue(this.#machine, { lastMs: this.#timeMs, nowMs: this.#harness.wallMs })) this.#apply(TIME_ENTRY);
    clock.wakeAt(clock.monotonicMs() + TICK_MS, () => this.#tick(life));
  }

  #newMachine(): StateMachine {
    const { features, here } = this.#o;
    const find = ({ name, code }: FeatureVersion): Feature | undefined =>
      this.#featuresOf(code).find((each) => each.name === name);
    const [founding, wanted] = [
      featureVersionsOf(features),
      featureVersionsOf(this.#featuresOf(this.#code), this.#code),
    ];
    this.#versioned = createVersionedMachine({ founding, wanted, find }, here, ({ cause }) => {
      throw cause;
    });
    return this.#versioned.machine;
  }
}

/** A player's command, in a session that never ends. */
export function playersCommand(player: number, number: number, call: string, args: Uint8Array): Uint8Array {
  return encodeCommand({
    session: player,
    sessionExpiresAtMs: SERVICE_SESSION_END_MS,
    number,
    answeredBelow: number,
    player,
    call,
    args,
  });
}

/** Returns a function that writes a player's command to one of these features. Arguments get their defaults. */
export function commandsOf(
  features: readonly Feature[],
): (player: number, number: number, call: string, args: unknown) => Uint8Array {
  return (player, number, call, args) => {
    const [of, name = ''] = call.split('.');
    const schema = features.find((each) => each.name === of)?.commands[name]?.args;
    if (schema === undefined) throw new Error(`this world has no command ${call}`);
    return playersCommand(player, number, call, encodeWith(schema, schema.parse(args, 'args')));
  };
}

/** Calls `answer` once: with what is said to it, or that nobody knows. */
function inTime({ clock }: VirtualProcess, answer: Answer): Answer {
  let isOver = false;
  const end: Answer = (said) => {
    if (isOver) return;
    isOver = true;
    answer(said);
  };
  clock.wakeAt(clock.monotonicMs() + ANSWER_MS_MAX, () => end({ kind: 'uncertain' }));
  return end;
}

// What the leader of a group in a scenario sends to other logs: the steps of its sagas, and its events. Scenarios hand it
// to their groups (`leads`). The shipped dispatcher sends it, as messages of the harness.

const NOBODY: AskOutside = (_feature, _step, answer) => answer(failed('there is nothing outside'));

interface Carried {
  /** All groups of a scenario, by number. */
  readonly groups: ReadonlyMap<number, SteppedGroup>;
  /** Of the group whose leader this is. */
  readonly number: number;
  /** Which asks other logs, as sagas do; events go to shards. */
  readonly feature?: AskingFeature | undefined;
  readonly outside?: AskOutside;
  /** More that it sends. */
  readonly outboxes?: (log: LedLog, route: Pick<Route, 'ask'>) => readonly LogOutbox[];
}

/** Returns what is to be called whenever somebody was answered. */
export function dispatchFor(
  life: VirtualProcess,
  { groups, number, feature, outside = NOBODY, outboxes = () => [] }: Carried,
): () => void {
  const group = groups.get(number) as SteppedGroup;
  const { term } = group;
  const log: LedLog = {
    number,
    leadership: () => (life.alive ? { term, committed: group.committed } : undefined),
    read: (request) => group.read(request),
    propose: (command, answer) => group.propose(command, answer),
  };
  const route: Pick<Route, 'ask'> = {
    ask: ({ group: to, mode, body, answer }) =>
      mode === 'query' ? groups.get(to)?.query(life, body, answer) : groups.get(to)?.ask(life, body, answer),
  };
  const sagas = new SagaOutbox(log, { route, outside, features: () => (feature === undefined ? [] : [feature]) });
  const dispatcher = new Dispatcher(life.clock, [
    sagas,
    new EventOutbox(log, toShards(new PeerEvents(route))),
    ...outboxes(log, route),
  ]);
  dispatcher.start();
  return () => dispatcher.changed(number);
}
