// Reports the limits that have dropped or cut something: all of them in the log, and the harmful ones in `status`.
//
// `node.ts` starts it, and `simulate` prints the same sentences. `base/reached-limits.ts` counts.
import type { Limit, ReachedLimit } from '../../base/reached-limits.ts';
import { nextTickMs } from '../../base/ticks.ts';
import type { Clock, Logger } from '../../runtime/ports.ts';
import type { Troubles } from '../../runtime/troubles.ts';

const REPORT_EVERY_MS = 10_000;
/** A trouble ends once its limit hasn't been reached for this long. */
const TROUBLE_MS = 600_000;

const SENTENCES: Readonly<Record<Limit, string>> = {
  'near-players':
    'More players were in sight than near() returns, so it got only the nearest. Set the max of the rule, up to 256, or lower its sees',
  'waiting-meetings':
    'A player passed rows faster than their .met rules ran, so some may be missed. Put fewer rows in one place',
  'edge-sight': 'Rules find no player more than 1,000 m beyond the edge of a zone. Lower their sees to 1000',
  'path-search':
    'maps.walk gave up after 2,048 tiles or triangles and returned undefined, though a path may exist. Walk to a nearer place first',
  'failed-tiles':
    "The layer's generate failed for some tiles, so players can't use them. A rule that reads one gets the error. Publish a fix",
  'abandoned-bags':
    'A row has vanished, and its bag still holds goods. List such bags with $goods.abandoned. See docs/reference/bags.md',
  'walk-length': 'A walk ends after one minute or 500 m, before its target. Walk again at way.until',
  'refusal-detail': 'The detail of a refusal was cut to 512 characters. Shorten it',
  'event-names': "An event had no room for the names of its columns. Make it smaller, or don't change its columns",
  'latest-events':
    "512 events with keep: 'latest' waited for another log, so the oldest was dropped. Check that this log is reachable",
  'waiting-pushes': '10,000 pushes waited for other nodes, so players miss some. Check that all nodes are reachable',
  'pending-moves': 'Rules moved over 25,000 players at once, so rules may find some at their old place. Move fewer',
  'unread-pushes': 'A player with 256 KiB unread missed a push. Send less, or use a live query',
  'name-lookups': 'A call asked for more than 20 names that were not cached, and got null for the rest. Ask again',
  'listed-holdings':
    'A player holds more than one answer can list. Nothing is lost, and the rest appears when they hold less',
  'listed-rows': 'An answer left out some rows. They are still stored, and appear once the list is shorter',
  'link-queue':
    'The queue for another node was full, so a message was dropped. Logs repeat theirs, but players may miss pushes. Check that node and its network',
  'relayed-pushes':
    'A relay got over 4 MiB of pushes in a second, so players who have just connected may miss some. Send less',
  'edge-players': 'Over 20,000 players stood just beyond the edges of a region or zone, so it shows no further ones',
  'unended-holds':
    "A move of 'all' left a player the goods that this feature holds. Give the feature an .endOffers rule, and publish it",
  'shown-gold':
    'Gold from other shards took a player above the most gold, so answers show only the most. Nothing is lost',
  'unfilled-stacks':
    'A player has over 64 unfilled stacks, so another shard counts the rest as full and may say bag-full. Use fewer kinds',
  'delayed-requests':
    "256 requests waited for a player's items in another shard, so a further one ran without them. Send fewer at once",
  'carried-items':
    'A command under way between shards came to need over 16 items, and got only 16. Name fewer in spends',
  'staff-players': 'A staff call named over 100 players, so its record lists only 100. Split the call',
  'rate-limits':
    'A gateway tracked 100,000 rate limits, so the oldest ended early. Look for a flood of log-ins, or add gateways',
  'split-cells': 'A split chose over 256 cells, and moves only 256. Split the region again for the rest',
  'leftover-rows':
    'Rows were written to an instance after it had closed, and a new instance has now cleared them. Check maps.isFree before you store an old place',
  'removed-maps':
    "Over 256 maps were removed, so a new map may take the oldest one's place. Delete stored places on removed maps",
  'line-places':
    'Over 100,000 players left the log-in line of a gateway, so the earliest lose their places. Add gateways',
  'unsent-mails':
    "The mail service didn't take a mail within 10 minutes, so a player didn't get it. Check that service and its limits",
  'zone-erasures':
    'A zone or shard remembers 100,000 erased players, and now forgets the oldest. Finish moves that `bluemarble status` lists',
  'doubled-items':
    'After an accepted loss, two items had this number, so this one was removed. See `bluemarble world audit item`, and replace it if they differ',
  'lost-guilds':
    'An accepted loss took a guild while this gold was on its way. See `bluemarble world audit player`, and correct their gold',
  'slot-repairs': 'A shard names 10,000 repaired players, and now forgets the oldest. Save `bluemarble status --json`',
  'staff-name': 'The by= of a call was cut to 64 characters, also in the audit log. Send a shorter name',
  'item-kind':
    'An item has a kind of over 32 characters, so players and other logs get only the first 32. Replace it with an item of a shorter kind',
  'compared-results':
    "This copy was over 8 s behind another, so it won't compare some of their results. See its lag in `bluemarble status`",
  'lost-write-notices':
    "A session has writes acknowledged with one in over 64 epochs. If the oldest are lost, the player gets no region-lost. Use ack: 'quorum' for writes that must last",
  'departed-players':
    'Over 400 players left one place for other maps in one tick, so others see some of them a little longer. Move fewer at once',
  'moved-rows':
    'Players took very many rows to another zone at once, so a staff edit may not find some. Nothing is lost. Look the row up again, and repeat the edit',
  'stored-reason': "The reason of a saga's step or of a refused staff call was cut to 256 characters. Shorten it",
  'chat-history': 'A chat channel keeps its newest 100 messages, and now forgets older ones',
  'open-effects': 'The effect has 10,000 open starts, so further ones are rejected. See `bluemarble feature sagas`',
  'effect-tries': "The effect was given up, and its rule got `uncertain`. Search the nodes' logs for effect-failed",
  'season-wait':
    'It ended over 5 minutes ago, and pays no prizes until all logs have answered. If those logs are lost, call seasons.close. See docs/operate/seasons.md',
  'ended-sagas': 'A feature keeps its last 1,000 ended sagas, and now forgets older ones. Store results that you need',
  appointments: "A region keeps its last 8 changes of primary, and now forgets older ones. The nodes' logs have them",
  'staff-calls': 'The world keeps 300,000 staff calls, and now forgets older ones. The audit log has them',
  'undo-refunds':
    'An undo moved only a part of a refund, because the player had spent it or holds the most of its kind. See `bluemarble world audit player`',
  'undo-drafts':
    'A new undo plan replaced the oldest plan that nobody had approved. Draft that one again if you need it',
  'renewed-keys': 'A key was renewed over 8 times in a day, so the replaced key ended at once. Use the newest key',
  'earlier-names': 'A ninth rename made the world forget the oldest name. To go back to that name, use .was',
  devices: "A player's 17th device replaced the least recently used one, which must log in again",
  cases:
    "The world has 100,000 cases, so new ones replace closed cases, or their own reporter's. Look for false reports with `bluemarble player reports`",
  evidence:
    'A region has chat evidence for 10,000 reports, so it deletes those over 14 days old, or keeps three a day for each reporter. Decide open cases soon: see `bluemarble player reports`',
  'staff-looks':
    "Staff have looked at players' data 100,000 times, so the oldest record was deleted early. Check which key reads so much",
};

/** These cost records, safety, land or outside work. Ordinary play reaches the others, so they don't count against a world's health. */
const TROUBLING: ReadonlySet<Limit> = new Set([
  'cases',
  'evidence',
  'staff-looks',
  'doubled-items',
  'lost-guilds',
  'unended-holds',
  'failed-tiles',
  'open-effects',
  'effect-tries',
  'season-wait',
]);

/** These histories stay full in a healthy world, so a node logs each only once after its start. */
const HISTORIES: ReadonlySet<Limit> = new Set(['chat-history', 'ended-sagas', 'appointments', 'staff-calls']);

/** Says what was dropped or cut, and what helps. */
export function describeLimit({ limit, at }: Pick<ReachedLimit, 'limit' | 'at'>): string {
  return `${at === '' ? 'the world' : at} reached the limit ${limit}. ${SENTENCES[limit]}`;
}

export interface LimitReportsOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly troubles: Pick<Troubles, 'report' | 'end'>;
  take(): readonly ReachedLimit[];
}

export class LimitReports {
  readonly #o: LimitReportsOptions;
  readonly #troubleEndsAtMs = new Map<string, number>();
  readonly #loggedHistories = new Set<Limit>();
  #cancel: () => void;

  constructor(options: LimitReportsOptions) {
    this.#o = options;
    this.#cancel = this.#reportSoon();
  }

  stop(): void {
    this.#cancel();
    this.#report();
  }

  #reportSoon(): () => void {
    const { clock } = this.#o;
    return clock.wakeAt(nextTickMs(clock.monotonicMs(), REPORT_EVERY_MS), () => {
      this.#cancel = this.#reportSoon();
      this.#report();
    });
  }

  #report(): void {
    const { clock, logger, troubles } = this.#o;
    const nowMs = clock.monotonicMs();
    for (const reached of this.#o.take()) {
      if (this.#loggedHistories.has(reached.limit)) continue;
      const isHistory = HISTORIES.has(reached.limit);
      if (isHistory) this.#loggedHistories.add(reached.limit);
      const [about, text] = [`limit ${reached.limit}`, describeLimit(reached)];
      logger.log(isHistory ? 'info' : 'warn', 'limit-reached', { ...reached, text });
      if (!TROUBLING.has(reached.limit)) continue;
      troubles.report(about, text);
      this.#troubleEndsAtMs.set(about, nowMs + TROUBLE_MS);
    }
    for (const [about, endsAtMs] of this.#troubleEndsAtMs) if (nowMs >= endsAtMs) troubles.end(about);
  }
}
