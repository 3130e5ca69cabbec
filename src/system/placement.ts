// Placement: decides for the whole world which replica of each region is its primary.
//
// Witnesses (failure detectors) report which nodes they suspect. Replicas promise epochs and report lost writes.
// Operators move primaries. Guarantee: linearizable, because two primaries in one epoch can't merge. One witness's
// report is only a suspicion. An election ("search") starts when a majority of witnesses agree, and the replicas'
// promises end it (`../world/placement/succession.ts`). Any message may arrive late, twice or out of order. Numbers and
// epochs show which still count.
import { type Decision, done, rejected } from '../base/errors.ts';
import { type NodeId, playerId } from '../base/id.ts';
import { majority } from '../base/quorum.ts';
import type { Shape } from '../wire/calls/call-shape.ts';
import {
  changeCopies,
  COPIES_MAX,
  type CopyReport,
  type FollowedPage,
  followTopology,
  type FoundedRegion,
  type Foundation,
  foundRegions,
  leaveRegion,
  movePrimary,
  observe,
  PLACEMENT_PUSH,
  promiseEpoch,
  readPlacement,
  reportBegun,
  reportDesertion,
  reportTail,
  reportWiped,
  returnHome,
  type SoughtRegion,
  type Statement,
} from '../wire/topology/placement.ts';
import {
  dismissPanels,
  enlist,
  handRegion,
  type PushedChanges,
  readChanges,
  readPanels,
  recallRegion,
  takeRegion,
  testify,
} from '../wire/topology/placement-groups.ts';
import { type Caller, type Command, command, type CommandContext, type Feature, query } from '../world/core/feature.ts';
import { copiesNeeded, isCopyStep, isRecount, promisersOf, stepBetween } from '../world/placement/copy-steps.ts';
import { dismissFormerPanels, enlistWitness } from '../world/placement/panels.ts';
import { recalled } from '../world/placement/recall.ts';
import { placedRegion, Placement } from '../world/placement/state.ts';
import { isChosenByOperator, promised, search, succeeded } from '../world/placement/succession.ts';
import type { Fact } from '../wire/staff/audit-log.ts';
import { TOPOLOGY_CHANGES } from '../wire/topology/topology-calls.ts';

/** Pushes to player 0 go to the nodes themselves. */
const NODES = playerId(0);
const NOWHERE = { epoch: 0, sequence: 0 } as const;

export const placement: Feature<Placement> = {
  name: 'placement',
  stockName: 'placement',
  promise: 'linearizable',
  version: 2,
  needs: [],
  facts: ({ noted }) => noted.splice(0),
  commands: {
    /** A topology that is older than the known one changes nothing. Its nodes will restart soon. */
    found: command('service', foundRegions, (state: Placement, { version, witnesses, regions }, context) => {
      if (state.hasEnlisted) return done(null);
      const isNewer = state.witnesses.length === 0 || version > state.version;
      if (isNewer && state.witnesses.length > 0)
        state.noted.push(changeOfNodes(state, { version, witnesses, regions }, context.nowMs));
      if (isNewer) {
        state.version = version;
        state.setWitnesses(witnesses);
      }
      for (const founded of regions) {
        const known = state.regions.get(founded.number);
        if (known === undefined) addRegion(state, founded, context);
        else if (isNewer) state.regions.set(known.number, { ...known, copies: founded.copies });
      }
      settle(state, context);
      return done(null);
    }),
    observe: command('service', observe, (state: Placement, statement, context) => {
      // A witness that has lost its topology would acknowledge heartbeats without a mandate.
      const { number, enlisted } = state.panels;
      if (number > 0 || enlisted.includes(statement.witness)) return rejected('no-such-witness');
      return hear(state, statement, context);
    }),
    testify: command('service', testify, hear),
    enlist: command('service', enlist, (state: Placement, enlistment, context) => {
      if (enlistWitness(state, enlistment)) push(context, []);
      return done(state.allPanels());
    }),
    dismiss: command('service', dismissPanels, (state: Placement, { below }, context) => {
      dismissFormerPanels(state, below);
      settle(state, context);
      return done(null);
    }),
    /** Appoints the region once more, which ends all leases of this group. The site gives the leases of that epoch. */
    hand: command('service', handRegion, (state: Placement, { region: number, to }, context) => {
      if (!state.hasEnlisted) return rejected('not-enlisted');
      const region = state.regions.get(number);
      if (region !== undefined && !state.handed.has(number)) {
        state.handed.set(number, { number, to, region: null });
        const stay = { cause: isChosenByOperator(region) ? 'moved' : 'returned', to: region.primary } as const;
        if (region.search === null) handOver(state, search(region, stay, context.nowMs), context);
      }
      const handed = state.handed.get(number);
      return handed === undefined ? rejected('no-such-region') : done(handed.region);
    }),
    take: command('service', takeRegion, (state: Placement, region, context) => {
      if (state.regions.has(region.number)) return done(null);
      if (!state.hasEnlisted) return rejected('not-enlisted');
      // A region is handed over only between elections.
      change(state, { ...region, search: null }, context);
      settle(state, context);
      return done(null);
    }),
    recall: command('service', recallRegion, (state: Placement, known, context) => {
      const own = state.hasEnlisted && !state.handed.has(known.number) ? state.regions.get(known.number) : undefined;
      const region = own && recalled(own, known, context.nowMs);
      if (region === undefined) return done(null);
      change(state, region, context);
      settle(state, context);
      return done(null);
    }),
    promise: regionCommand('service', promiseEpoch, (region, promise, state, context) => {
      if (!promisersOf(region.copies, region.search).includes(promise.node)) return rejected('not-a-copy');
      if (region.search?.epoch !== promise.epoch) return rejected('not-being-fenced');
      change(state, promised(region, promise), context);
      settle(state, context);
      return done(null);
    }),
    /** From now on, an empty log means data loss. Only an operator can start it again. */
    begun: regionCommand('service', reportBegun, (region, report, state, context) => {
      if (!isOfPrimary(report, region)) return rejected('not-primary');
      if (!region.isBegun) change(state, { ...region, isBegun: true }, context);
      return done(null);
    }),
    /** The primary has lost its disk. The other replicas have the writes that it acknowledged. */
    wiped: regionCommand('service', reportWiped, (region, report, state, context) => {
      if (!isOfPrimary(report, region)) return rejected('not-primary');
      if (region.search === null) change(state, search(region, { cause: 'failed', to: null }, context.nowMs), context);
      return done(null);
    }),
    /** Records lost writes. Only the first report for a replica and an epoch counts. */
    lost: regionCommand('service', reportTail, (region, { epoch, node, from, to }, state, context) => {
      const appointment = region.appointments.find((each) => each.epoch === epoch);
      if (appointment === undefined) return rejected('no-such-epoch');
      const { lost } = appointment;
      if (lost.some((tail) => tail.node === node) || !region.copies.includes(node) || lost.length >= COPIES_MAX)
        return done(null);
      const reported = { ...appointment, lost: [...lost, { node, from, to }] };
      const appointments = region.appointments.map((each) => (each === appointment ? reported : each));
      change(state, { ...region, appointments }, context);
      return done(null);
    }),
    move: regionCommand('operator', movePrimary, (region, { to, acceptLoss }, state, context) => {
      const { copies, primary } = region;
      if (!copies.includes(to)) return rejected('not-a-copy');
      if (state.hasFailed(to)) return rejected('has-failed');
      if (acceptLoss) {
        const isBlank = (copy: NodeId): boolean =>
          region.search?.promises.some((promise) => promise.node === copy && promise.isBlank) === true;
        const living = copies.filter((copy) => !state.hasFailed(copy) && !isBlank(copy)).length;
        if (living >= copiesNeeded(copies, region.search)) return rejected('majority-lives');
        state.noted.push(forcedPrimary(region, to, context.nowMs));
      } else {
        if (region.search !== null) return rejected('being-fenced');
        if (to === primary) return rejected('is-primary');
      }
      return handOver(state, search(region, { cause: acceptLoss ? 'forced' : 'moved', to }, context.nowMs), context);
    }),
    /** Fails back one region at a time, and none while another has no primary. A failback can wait. */
    return: regionCommand('service', returnHome, (region, report, state, context) => {
      if (!isOfPrimary(report, region)) return rejected('not-primary');
      const [home] = region.copies;
      if (home === undefined || home === report.node) return rejected('is-primary');
      if (state.hasFailed(home)) return rejected('has-failed');
      if ([...state.regions.values()].some((each) => each.search !== null)) return rejected('being-fenced');
      return handOver(state, search(region, { cause: 'returned', to: home }, context.nowMs), context);
    }),
    /** A node that shuts down gracefully can't wait for other elections. */
    leave: regionCommand('service', leaveRegion, (region, report, state, context) =>
      isOfPrimary(report, region)
        ? electSuccessor(state, region, { cause: 'left', to: report.to }, context)
        : rejected('not-primary'),
    ),
    /** The primary reaches only a minority. The most up-to-date other replica takes over, as the others can commit. */
    deserted: regionCommand('service', reportDesertion, (region, { epoch, node: to }, state, context) =>
      region.epoch === epoch
        ? electSuccessor(state, region, { cause: 'deserted', to }, context)
        : rejected('not-primary'),
    ),
    /** Takes the place of `found` once the topology is in the log. The copies in the topology only found a region. */
    follow: command('service', followTopology, (state: Placement, page, context) => {
      const { version, above, upTo, regions, kept } = page;
      state.version = Math.max(state.version, version);
      const listed = new Set([...regions.map(({ number }) => number), ...kept]);
      for (const known of state.regions.values()) {
        if (known.number <= above || known.number > upTo) continue;
        if (listed.has(known.number)) exchangeReplaced(state, known, page, context);
        else state.regions.delete(known.number);
      }
      // An older topology may still list a zone that has closed.
      const isUnknown = ({ number }: FoundedRegion): boolean => !state.regions.has(number) && !state.handed.has(number);
      const unknown = version < state.version ? [] : regions.filter(isUnknown);
      for (const founded of unknown) addRegion(state, founded, context);
      settle(state, context);
      return done(null);
    }),
    /** Any copy may repeat it during the election. That ends an election which has waited too long for a promise. */
    changeCopies: regionCommand('service', changeCopies, (region, { copies, ...report }, state, context) => {
      if (region.search !== null) {
        if (isCopyStep(region.search)) settle(state, context);
        return rejected('being-fenced');
      }
      if (!isOfPrimary(report, region)) return rejected('not-primary');
      if (!copies.includes(region.primary)) return rejected('is-primary');
      if (copies.length === region.copies.length && copies.every((node) => region.copies.includes(node))) {
        change(state, { ...region, copies }, context);
        return done({ epoch: region.epoch });
      }
      const step = stepBetween(region.copies, copies);
      if (step === undefined) return rejected('not-one-step');
      if (copies.filter((node) => !state.hasFailed(node)).length < majority(copies.length))
        return rejected('has-failed');
      return handOver(state, search(region, step, context.nowMs), context);
    }),
  },
  queries: {
    map: query('service', readPlacement, (state: Placement) => done(state.map())),
    panels: query('service', readPanels, (state: Placement) => done(state.allPanels())),
    since: query('service', readChanges, (state: Placement, { after }) =>
      state.hasEnlisted ? done(state.changesAfter(after)) : rejected('not-enlisted'),
    ),
  },
  create: () => new Placement(),
  advance() {},
  save: (state, writer) => state.save(writer),
  *load(reader) {
    return Placement.load(reader);
  },
};

/** Builds a command about one region, which placement must know. */
function regionCommand<Args extends { readonly region: number }, Value, Refusal extends string>(
  by: Caller,
  shape: Shape<Args, Value, Refusal | 'no-such-region'>,
  rule: (
    region: SoughtRegion,
    args: Args,
    state: Placement,
    context: CommandContext,
  ) => Decision<Value, NoInfer<Refusal>>,
): Command<Placement, Args, Value> {
  return command(by, shape, (state: Placement, args, context) => {
    const region = state.regions.get(args.region);
    return region === undefined ? rejected('no-such-region') : rule(region, args, state, context);
  });
}

function hear(
  state: Placement,
  statement: Statement,
  context: CommandContext,
): Decision<{ readonly latest: number }, 'no-such-witness'> {
  if (!state.isWitness(statement.witness)) return rejected('no-such-witness');
  const latest = state.hear(statement);
  settle(state, context);
  return done({ latest });
}

/** Returns whether the reporting node is the region's primary in the current epoch. */
function isOfPrimary({ epoch, node }: CopyReport, region: SoughtRegion): boolean {
  return region.primary === node && region.epoch === epoch;
}

/**
 * Adds a region. Epoch 1 has no serving primary, and the first replica is elected for epoch 2. So a replica that is
 * empty later has certainly lost its disk. It never starts a second log in an old epoch.
 */
function addRegion(state: Placement, { number, copies }: FoundedRegion, { nowMs }: CommandContext): void {
  const [primary] = copies;
  if (primary === undefined) return;
  const none = { number, copies, epoch: 1, primary, search: null, start: NOWHERE, isBegun: false, appointments: [] };
  state.regions.set(number, search(none, { cause: 'founded', to: primary }, nowMs));
}

/** Puts each new node in the place of the one that it has replaced. Its disk is empty, so it can't vouch for anything yet. */
function exchangeReplaced(
  state: Placement,
  region: SoughtRegion,
  { replaced }: FollowedPage,
  context: CommandContext,
): void {
  const copies = region.copies.map((node) => replaced.find(({ from }) => from === node)?.to ?? node);
  if (copies.every((node, at) => node === region.copies[at])) return;
  const exchanged = { ...region, copies: [...new Set(copies)] };
  // A step under way began from other copies, so it becomes a plain election.
  const isStep = region.search !== null && isCopyStep(region.search) && !isRecount(region.search);
  change(state, isStep ? search(exchanged, { cause: 'failed', to: null }, context.nowMs) : exchanged, context);
}

/** Starts an election for this replica, unless another election is running. */
function electSuccessor(
  state: Placement,
  region: SoughtRegion,
  o: { readonly cause: 'left' | 'deserted'; readonly to: NodeId },
  context: CommandContext,
): Decision<{ readonly epoch: number }, 'not-a-copy' | 'is-primary' | 'has-failed' | 'being-fenced'> {
  if (!region.copies.includes(o.to)) return rejected('not-a-copy');
  if (region.primary === o.to) return rejected('is-primary');
  if (state.hasFailed(o.to)) return rejected('has-failed');
  if (region.search !== null) return rejected('being-fenced');
  return handOver(state, search(region, o, context.nowMs), context);
}

/** Starts a requested election, and returns the epoch of the future primary. */
function handOver(
  state: Placement,
  sought: SoughtRegion,
  context: CommandContext,
): Decision<{ readonly epoch: number }, never> {
  change(state, sought, context);
  settle(state, context);
  return done({ epoch: sought.search?.epoch ?? sought.epoch });
}

/** Starts the elections that are due, and finishes those that can finish. */
function settle(state: Placement, context: CommandContext): void {
  const hasFailed = (node: SoughtRegion['primary']): boolean => state.hasFailed(node);
  for (const region of state.regions.values()) {
    const { copies, primary } = region;
    const isHeadless = hasFailed(primary) || !copies.includes(primary);
    const sought =
      region.search === null && isHeadless ? search(region, { cause: 'failed', to: null }, context.nowMs) : region;
    const next = succeeded(sought, hasFailed, context.nowMs) ?? sought;
    if (next !== region) change(state, next, context);
  }
}

function change(state: Placement, region: SoughtRegion, context: CommandContext): void {
  const { number } = region;
  const handed = state.handed.get(number);
  if (handed !== undefined && region.search === null) {
    state.handed.set(number, { ...handed, region });
    state.regions.delete(number);
    state.regions.stamp(number);
  } else state.regions.set(number, region);
  const stamped = state.hasEnlisted ? state.stamped(number) : undefined;
  if (stamped === undefined) context.tell(NODES, PLACEMENT_PUSH, [placedRegion(region)]);
  else push(context, [stamped]);
}

function push({ tell, here }: CommandContext, regions: PushedChanges['regions']): void {
  tell(NODES, PLACEMENT_PUSH, { group: here.number, regions });
}

function forcedPrimary({ number }: SoughtRegion, primary: NodeId, atMs: number): Fact {
  const author = JSON.stringify({ by: 'operator', change: 'accept-loss' });
  const parts = JSON.stringify([[`regions ${number}`, null, JSON.stringify({ primary })]]);
  return { of: TOPOLOGY_CHANGES, key: `loss ${number} ${atMs}`, row: { atMs, author, parts } };
}

/**
 * Until its topology is in the log, a world replaces nodes and gives them up outside its logs. This is the first entry
 * that knows of it.
 */
function changeOfNodes(state: Placement, { version, witnesses, regions }: Foundation, atMs: number): Fact {
  const part = (key: string, ...lists: readonly unknown[]) => [key, ...lists.map((ids) => JSON.stringify({ ids }))];
  const parts = [
    part('global nodes', state.witnesses, witnesses),
    ...regions.map(({ number, copies }) => part(`regions ${number}`, state.regions.get(number)?.copies, copies)),
  ].filter(([, before, after]) => before !== after);
  const author = JSON.stringify({ by: 'operator', change: 'repair' });
  return { of: TOPOLOGY_CHANGES, key: `repair ${version}`, row: { atMs, author, parts: JSON.stringify(parts) } };
}
