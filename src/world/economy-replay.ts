// Replays the logs of a world with a catalogue or with requests, and checks its goods and requests.
//
// `sim` and `chaos` feed it the committed entries of each log. It also counts what happened, because every check
// passes in a run without loot. It reads the states of its own machines, so it never changes a run.
import type { AppliedEntry } from '../protocols/state-machine.ts';
import { decodeCommandHead, decodeReply } from '../wire/calls/command.ts';
import { awaitsReply, REPLIES, REQUESTS } from '../wire/events/requests.ts';
import type { FeatureRegistry } from './core/feature-versions.ts';
import type { Command, CommandContext, EventTaker, Feature, Surroundings } from './core/feature.ts';
import { createVersionedMachine, type VersionedMachine } from './group-machine.ts';
import { ItemLedger } from './ledger/item-ledger.ts';
import { nestedContextOf } from './core/nested-context.ts';
import { catalogueOf } from './core/world-setup.ts';
import { AuditTrail } from './checks/audit-trail.ts';
import { RequestTrail } from './checks/request-trail.ts';
import { homeHooksOf } from './division/home-hooks.ts';
import { SlotWatch } from './homes/slot-watch.ts';
import { Try } from './homes/tries.ts';
import type { CommandId } from '../wire/events/events.ts';
import { GOODS, ORDERS, type SentOrder } from '../wire/economy/orders.ts';
import type { EconomyActivity } from './checks/economy-activity.ts';

/** A few sentences show what is wrong. */
const FAULTS_MAX = 10;

/** What the replay checks in a world. */
export interface EconomyScope {
  readonly hasCatalogue: boolean;
  readonly hasRequests: boolean;
}

export interface EconomyFindings extends EconomyScope {
  /** Each list has a sentence for each fault. */
  readonly stacks: readonly string[];
  readonly slots: readonly string[];
  readonly audit: readonly string[];
  readonly requests: readonly string[];
  /** These are faults only if the world has had time to reply. */
  readonly openRequests: readonly string[];
  readonly activity: EconomyActivity;
}

interface ReplayedLog {
  readonly versioned: VersionedMachine;
  readonly slotFaults: string[];
  index: number;
}

/** One run of a request's rule. */
interface RuleRun {
  readonly id: CommandId;
  readonly place: string;
  readonly isDone: boolean;
  /** Only a log with homes has tries. */
  readonly tried: Try | undefined;
}

/** `versions` has the features of each version of a world's code. Returns `undefined` if there is nothing to check. */
export function economyScopeOf(versions: readonly (readonly Feature[])[]): EconomyScope | undefined {
  const hasCatalogue = versions.some((features) => catalogueOf(features) !== undefined);
  const hasRequests = versions.flat().some(({ name }) => name === REQUESTS || name === GOODS);
  return hasCatalogue || hasRequests ? { hasCatalogue, hasRequests } : undefined;
}

export class EconomyReplay {
  readonly #scope: EconomyScope;
  readonly #audit = new AuditTrail();
  readonly #requests = new RequestTrail();
  readonly #logs = new Map<string, ReplayedLog>();
  /** Holds the runs of the entry under way. The hub learns only after a run whether a pledge covers it. */
  readonly #runs: RuleRun[] = [];

  constructor(scope: EconomyScope) {
    this.#scope = scope;
  }

  /** `entries` begins with the log's first entry. Those that an earlier call has replayed are skipped. */
  replay(here: Surroundings, rules: FeatureRegistry, entries: Iterable<AppliedEntry>): void {
    // Rules know a zone by the name of its region.
    const name = here.zoneOf === undefined ? here.name : `${here.name}-${here.number}`;
    const log = this.#logs.get(name) ?? this.#open(name, here, rules);
    for (const entry of entries) {
      if (entry.index <= log.index) continue;
      log.index = entry.index;
      this.#apply(name, log, entry);
    }
  }

  findings(): EconomyFindings {
    const inLedgers = (faultsOf: (ledger: ItemLedger, name: string, log: ReplayedLog) => readonly string[]) =>
      [...this.#logs]
        .flatMap(([name, log]) => {
          const ledger = ledgerIn(log);
          return ledger === undefined ? [] : faultsOf(ledger, name, log).map((fault) => `${name}: ${fault}`);
        })
        .slice(0, FAULTS_MAX);
    const ledgers = [...this.#logs.values()].flatMap((log) => ledgerIn(log) ?? []);
    return {
      ...this.#scope,
      stacks: inLedgers(stackFaults),
      slots: inLedgers((_ledger, _name, { slotFaults }) => slotFaults),
      audit: ledgers.some(({ guard }) => guard !== undefined)
        ? this.#audit.differencesOfHomes(ledgers).slice(0, FAULTS_MAX)
        : inLedgers((ledger, name) => this.#audit.differences(name, ledger)),
      requests: this.#requests.faults.slice(0, FAULTS_MAX),
      openRequests: this.#requests.open.slice(0, FAULTS_MAX),
      activity: { ...this.#audit.activity, ...this.#requests.activity },
    };
  }

  #open(name: string, here: Surroundings, rules: FeatureRegistry): ReplayedLog {
    const watched = new Map<Feature, Feature>();
    const find: FeatureRegistry['find'] = (version) => {
      const feature = rules.find(version);
      if (feature !== undefined && !watched.has(feature)) watched.set(feature, this.#watch(feature, name));
      return feature && watched.get(feature);
    };
    const versioned = createVersionedMachine({ ...rules, find }, here, undefined, (line) =>
      this.#audit.follow(name, line),
    );
    const log = { versioned, slotFaults: [], index: 0 };
    this.#logs.set(name, log);
    return log;
  }

  #apply(name: string, log: ReplayedLog, entry: AppliedEntry): void {
    const { reply, late = [] } = log.versioned.machine.apply(entry);
    for (const run of this.#runs.splice(0))
      if (run.tried?.isKept !== false) this.#requests.decided(run.id, run.place, run.isDone);
    const place = `${name} at ${entry.index}`;
    // A repeated command gets the stored reply, which names the first entry.
    if (awaitsReply(reply) && decodeReply(reply).order === entry.index)
      this.#requests.asked(decodeCommandHead(entry.command), place);
    // Shards answer late too, but only regions take replies.
    if (
      late.length > 0 &&
      log.versioned.features().some((feature) => feature.name === REPLIES || feature.name === ORDERS)
    )
      for (const each of late) this.#requests.replied(each, place);
    const ledger = log.slotFaults.length === 0 ? ledgerIn(log) : undefined;
    if (ledger !== undefined)
      log.slotFaults.push(...slotFaults(ledger).map((fault) => `after ${entry.index}, ${fault}`));
  }

  /** Returns the same feature, which reports the command of each order and cost. */
  #watchOrders(feature: Feature): Feature {
    const value = feature.events?.map((taker): EventTaker => ({
      ...taker,
      take: (state, args, context) => {
        const { by, isAwaited = true } = [args].flat()[0] as Partial<SentOrder>;
        if (by !== undefined && isAwaited) this.#requests.ordered(by);
        taker.take(state, args, context);
      },
    }));
    return Object.create(feature, { events: { value } }) as Feature;
  }

  /** Returns the same feature, whose requests report each run of their rule. */
  #watch(feature: Feature, log: string): Feature {
    if (feature.name === GOODS) return this.#watchOrders(feature);
    const commands = Object.entries(feature.commands);
    if (!commands.some(([, { isRequest }]) => isRequest === true)) return feature;
    const watched = (command: Command): Command => ({
      ...command,
      apply: (state, args, context) => {
        const decision = command.apply(state, args, context);
        const { session, number } = nestedContextOf(context);
        const [place, isDone] = [`${log} at ${context.order}`, decision.kind === 'done'];
        this.#runs.push({ id: { session, number }, place, isDone, tried: tryUnderWay(context) });
        return decision;
      },
    });
    const value = Object.fromEntries(commands.map(([name, each]) => [name, each.isRequest ? watched(each) : each]));
    return Object.create(feature, { commands: { value } }) as Feature;
  }
}

function tryUnderWay(context: CommandContext): Try | undefined {
  const guard = homeHooksOf(context)?.guard;
  return guard instanceof SlotWatch && guard.needs instanceof Try ? guard.needs : undefined;
}

function ledgerIn({ versioned }: ReplayedLog): ItemLedger | undefined {
  return versioned
    .parts()
    .map(({ state }) => state)
    .find((state) => state instanceof ItemLedger);
}

function stackFaults(ledger: ItemLedger): readonly string[] {
  return ledger
    .audit()
    .stacks.filter(({ minted, held, locked }) => minted !== held + locked)
    .map(({ kind, minted, held, locked }) => `"${kind}" has ${minted} minted, ${held} held and ${locked} locked`);
}

function slotFaults({ equipment, rows }: ItemLedger): readonly string[] {
  const taken = new Set<string>();
  return [...equipment.table].flatMap(({ item, player, slot }) => {
    const [name, held] = [`the slot "${slot}" of player ${player}`, rows.item(item)];
    if (taken.has(name)) return [`${name} holds two items`];
    taken.add(name);
    return held?.owner === player && held.lockedIn === 0
      ? []
      : [`${name} holds item ${item}, which isn't theirs to use`];
  });
}
