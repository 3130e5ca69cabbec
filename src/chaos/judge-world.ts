// The end of a drill: everything that the world holds is read once more, and compared with the answers that players got.
//
// `run.ts` calls it when all faults are healed and nobody plays any more.
import { pauseUntil, waitFor } from '../host/core/waits.ts';
import type { Clock } from '../runtime/ports.ts';
import type { Appointment } from '../verify/invariants.ts';
import type { Check } from './check.ts';
import type { Cluster } from './cluster.ts';
import type { DrillPlayers } from './drill-players.ts';
import { endsIn } from './gone-disks.ts';
import { patience, PATIENCE_MS } from './patience.ts';
import type { Promotions } from './promotions.ts';
import { CHAT_BOOK, type Recorder } from './recorder.ts';
import type { ChannelsRead } from './residents.ts';
import type { Loss } from './store-book.ts';
import { judge, type Verdict } from './verdict.ts';
import { appointed, digests, standingIn } from './world-facts.ts';

/** Longer than any gateway goes on asking: what is not decided then never will be. */
const LAST_ASKS_MS = 3_500;

export interface Played {
  readonly players: DrillPlayers;
  /** What became of published files, and of changes of the topology. */
  readonly changed: readonly Check[];
  readonly promotions: Promotions;
  readonly recorder: Recorder;
  /** Of the groups, as they were seen. */
  readonly leaders: readonly Appointment[];
  /** How long the world took to be whole; `undefined`: it never was. */
  readonly settledMs: number | undefined;
  readonly areAllIn: boolean;
  readonly faults: number;
  /** Of disks with copies of regions on them. */
  readonly losses: readonly Loss[];
  readonly clock: Clock;
  note(text: string): void;
}

export async function judgeWorld(cluster: Cluster, o: Played): Promise<Verdict> {
  const { clock, promotions, recorder, leaders } = o;
  const { traders, residents, merchants, fighters, book, chat } = o.players;
  await waitFor(clock, LAST_ASKS_MS).over;
  // Each check gets its own time, so one that is stuck doesn't fail the later ones.
  const closing = await traders.lastReads(patience());
  await residents.settle(patience());
  const markets = await merchants.judge(patience());
  const fight = o.areAllIn ? await fighters?.judge(promotions, patience()) : undefined;
  if (o.settledMs !== undefined) book.noteWhole();
  let channels: ChannelsRead = { unread: [], areEqual: true };
  const stopReading = patience();
  await pauseUntil(clock, PATIENCE_MS, async () => {
    channels = await residents.readChannels(stopReading);
    await cluster.look(true);
    promotions.note(cluster.watch.statuses);
    const areEqual = cluster.watch.standings().every(({ isEqual, compared, members }) => {
      return isEqual && compared === members;
    });
    const areRead = channels.areEqual && channels.unread.length === 0;
    return areEqual && areRead && standingIn(cluster) === residents.party.players.length;
  });
  for (const end of endsIn(cluster.goneFolders, cluster.world.topology)) promotions.noteGone(end);
  book.finish(promotions.lostPlaces, standingIn(cluster));
  if (chat !== undefined) recorder.add(CHAT_BOOK, chat.lines(recorder.beganMs));
  recorder.observe('world', 'primary', appointed([...leaders, ...promotions.appointments]));
  recorder.observe('world', 'digest', digests(cluster));
  const own = o.players.own?.judge(promotions, o.losses, cluster.world.topology);
  o.note(`checking ${recorder.operations} operations`);
  return judge({
    players: traders.party.players.length,
    areAllIn: o.areAllIn,
    faults: o.faults,
    histories: recorder.finish(),
    opening: traders.opening,
    closing,
    totals: cluster.watch.holdings,
    replicas: cluster.watch.standings(),
    leaders,
    primaries: promotions.appointments,
    unread: chat && channels.unread,
    unchecked: o.players.unchecked,
    markets: [...markets, ...(fight ?? [])],
    own,
    changed: o.changed,
    nodes: cluster.supervisor.facts,
    settledMs: o.settledMs,
  });
}
