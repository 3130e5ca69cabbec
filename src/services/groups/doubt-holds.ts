// Holds the goods of each player whom an accepted loss has put in doubt, until staff release them.
//
// The reconciler of each shard's leader runs it. The log keeps a doubt until its own copy of the sanctions has the
// hold, so a new leader repeats the work.
import { moderation, NOTE_MAX } from '../../system/moderation.ts';
import type { ServiceCall } from '../../wire/calls/command.ts';
import { CLOSE_DOUBTS, DOUBTS_AT_ONCE, HOMES } from '../../wire/economy/homes.ts';
import { isInForce, MODERATION, type Sanction, SANCTIONS } from '../../wire/staff/sanction-calls.ts';
import { playersOf } from '../../world/homes/doubts.ts';
import type { Doubt, HomeState } from '../../world/homes/home-state.ts';
import type { SanctionList } from '../../world/core/sanctions.ts';
import { askService } from '../calls/ask-service.ts';
import type { AskingRoute } from '../calls/group-calls.ts';
import type { Task, TaskSource } from '../core/reconciler.ts';
import type { NodeSetting } from '../core/node-role.ts';
import { shardsOf } from '../topology/homes.ts';
import { isLoss } from '../topology/rewind.ts';
import { homeIn } from '../topology/surroundings.ts';
import type { GroupPlan } from '../topology/topology.ts';
import type { HeldGroups } from './held-groups.ts';

type Listed = Sanction & { readonly by: string; readonly note: string };

const LIST = { name: `${MODERATION}.list`, shape: moderation.queries['list'] } as ServiceCall<
  object,
  readonly Listed[]
>;
const HOLD = { name: `${MODERATION}.hold`, shape: moderation.commands['hold'] } as ServiceCall<object, unknown>;
/** More would leave a note no room for what has happened. */
const NAMED_PARTNERS_MAX = 8;
const BY = 'accepted loss';
const REASON = 'A server failure may have changed your goods. Staff will check them.';
const WAITING =
  "Goods that a loss may have doubled aren't held yet. That needs a leader for the accounts: see `bluemarble status`";

export class DoubtHolds implements TaskSource {
  readonly #setting: NodeSetting;
  readonly #held: HeldGroups;
  readonly #route: AskingRoute;

  constructor(setting: NodeSetting, held: HeldGroups, route: AskingRoute) {
    this.#setting = setting;
    this.#held = held;
    this.#route = route;
  }

  tasks(): readonly Task[] {
    const { topology } = this.#setting;
    const shards = topology.rewind === undefined ? [] : shardsOf(topology);
    return shards.flatMap((shard): Task[] => {
      if (shards.length === 1 || this.#held.groups.get(shard.number)?.status().role !== 'leader') return [];
      const about = `holds of ${shard.name}`;
      const state = this.#stateOf(shard, HOMES) as HomeState | undefined;
      const progress = state?.doubts.oldest?.id;
      if (state === undefined || progress === undefined)
        return [{ about, isIdle: state === undefined || !this.#isComparing(state) }];
      return [{ about, step: () => this.#holdNext(shard, state), waiting: WAITING, progress }];
    });
  }

  /** Players wait meanwhile, so the reconciler must look often. */
  #isComparing({ head, loss }: HomeState): boolean {
    const {
      topology: { rewind },
      ports,
    } = this.#setting;
    const { atMs, pauseEndMs } = loss.get();
    if (!head.get().isOn || rewind === undefined || !isLoss(rewind)) return false;
    return atMs !== rewind.atMs || ports.clock.wallMs() < pauseEndMs;
  }

  async #holdNext(shard: GroupPlan, { doubts }: HomeState): Promise<void> {
    const next = Iterator.from(doubts).take(DOUBTS_AT_ONCE).toArray();
    const holds = playersOf(next).map((player) => this.#hold(shard, player, doubts.by('naming', player)));
    if ((await Promise.all(holds)).includes(false)) return;
    for (const { player, partners, what } of next)
      this.#setting.ports.logger.log('warn', 'goods-in-doubt', { shard: shard.name, player, partners, what });
    const ids = next.map(({ id }) => id);
    await askService(this.#route, { group: shard.number, mode: 'command' }, CLOSE_DOUBTS, ids);
  }

  /** Returns whether the shard knows of the player's hold. */
  async #hold(shard: GroupPlan, player: number, doubts: readonly Doubt[]): Promise<boolean> {
    const { topology, ports } = this.#setting;
    const group = homeIn(topology, MODERATION);
    if (group === undefined) return true;
    const listed = await askService(this.#route, { group, mode: 'query' }, LIST, { player });
    if (listed.kind !== 'done') return false;
    const known = listed.value.find((each) => each.kind === 'hold' && isInForce(each, ports.clock.wallMs()));
    const note = noteOf(known, doubts);
    if (note !== known?.note) {
      const hold = { player, reason: known?.reason ?? REASON, note, by: BY, forMs: null, report: null };
      const held = await askService(this.#route, { group, mode: 'command' }, HOLD, hold);
      // The loss may have taken the player's account, too.
      return held.kind === 'rejected' && held.reason === 'no-such-player';
    }
    const copy = this.#stateOf(shard, SANCTIONS) as SanctionList | undefined;
    return copy?.of(player).some(({ kind, untilMs }) => kind === 'hold' && untilMs === null) ?? true;
  }

  #stateOf({ number }: GroupPlan, name: string): unknown {
    return this.#held.partsOf(number).find(({ feature }) => feature.name === name)?.state;
  }
}

function partnersText(partners: readonly number[]): string {
  if (partners.length > NAMED_PARTNERS_MAX) return ` with ${partners.length} others`;
  return partners.length > 0 ? ` with ${partners.join(', ')}` : '';
}

/** The note keeps that of an earlier hold, so that staff don't release a suspect by mistake. */
function noteOf(known: Listed | undefined, doubts: readonly Doubt[]): string {
  const before = known === undefined ? '' : known.by === BY ? known.note : `Also held by ${known.by}: ${known.note}`;
  const lines = doubts.map(({ player, partners, what }) => `Player ${player}${partnersText(partners)}: ${what}.`);
  const note = [before, ...[...new Set(lines)].filter((line) => !before.includes(line))].join(' ').trim();
  return note.length <= NOTE_MAX ? note : `${note.slice(0, NOTE_MAX - 3).toWellFormed()}...`;
}
