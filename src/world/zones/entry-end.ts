// Does the work of `$zones` at the end of an entry: reads letters, serves claims, retries events, and sends rows on.
//
// `zone-log.ts` calls it after the entry's command, and before features report what players see.
// A letter is read whole or not at all. One that throws stays, holds back later letters of its sender, and is tried again.
import { decodeLetter, type LetterBody, type LetterKind } from '../../wire/zones/zone-letters.ts';
import { ZONES } from '../../wire/zones/zones.ts';
import { answerAskEarlier, expireSessions, takeEarlier } from './answers.ts';
import { expireEnded } from './birth-logs.ts';
import { takeNews } from './copied-news.ts';
import { serveClaims } from './directory.ts';
import { carries, post, sendBacklog } from './letters.ts';
import { blankArrived, finishErasures } from './moving-erasures.ts';
import { putPlaced, retryKept, sendStrays } from './moving-rows.ts';
import {
  claim,
  holdLonger,
  letGo,
  queueClaims,
  returnPlayers,
  sendAlong,
  takeGranted,
  takeReturned,
} from './player-moves.ts';
import { answerAskRows, checkPointers, dropGone, noteDeleted } from './pointers.ts';
import type { RuleWatch } from './rule-watch.ts';
import { noteSecret, shareSecret } from './shared-secret.ts';
import { open, sendPortions, takePortion } from './tile-moves.ts';
import { takeSentOn, type WaitingEvents } from './waiting-events.ts';
import { expireRules, takeRules } from './waiting-rules.ts';
import { withOutdated } from './zoned-rule-changes.ts';
import type { Zone } from './zone.ts';
import { takeMoves } from './carried-moves.ts';

/** A letter that threw is read again after this time. */
const UNREAD_AGAIN_MS = 5_000;
/** After this many bytes of letters, the next entry goes on. */
const READ_BYTES_MAX: number = 256 * 1_024;

const READERS: { readonly [Kind in LetterKind]: (zone: Zone, body: LetterBody<Kind>, origin: number) => void } = {
  tile: open,
  portion: takePortion,
  rows: putPlaced,
  granted: takeGranted,
  returned: takeReturned,
  event: (zone, event) => takeSentOn(zone, event),
  seededEvent: (zone, { event, seed }) => takeSentOn(zone, event, seed),
  rules: takeRules,
  moves: takeMoves,
  secret: (zone, bytes) => noteSecret(zone, zone.number, bytes),
  confirmed: (zone, confirmed, origin) => zone.setPeer(origin, { confirmed }),
  claims: queueClaims,
  recalled: (zone, players) => letGo(zone, players, 0),
  askEarlier: answerAskEarlier,
  earlier: takeEarlier,
  askRows: answerAskRows,
  gone: dropGone,
  news: takeNews,
  outdated: (zone, versions) => zone.set({ outdated: withOutdated(zone.head.outdated, versions) }),
};

export function endEntry(zone: Zone, watch: RuleWatch, events: WaitingEvents): void {
  const hasLetters = zone.takeDue('lettersMs');
  if (hasLetters) {
    // A new zone greets its region's log with a letter that the log confirms.
    if (!zone.isRegion && zone.peer(zone.region).sent === 0) post(zone, zone.region, 'rows', []);
    sendBacklog(zone);
    sendOutdated(zone);
    readLetters(zone);
  }
  const arrived = retryKept(zone);
  holdLonger(zone, arrived);
  const isPut = arrived.length > 0;
  if (isPut) zone.wake('eventsMs');
  if (hasLetters || isPut) blankArrived(zone);
  finishErasures(zone);
  // Rows that only pass through must leave before a waiting event can change them here.
  if (hasLetters || isPut) sendStrays(zone);
  if (watch.leaving.length > 0) for (const { player, log } of watch.leaving.splice(0)) sendAlong(zone, [player], log);
  if (zone.isRegion) serveClaims(zone);
  expireRules(zone);
  // A row may arrive with a timer that is due. The next entry runs that timer before the events.
  if (!(hasLetters || isPut) || !hasDueTimers(zone)) events.retry();
  if (watch.claims.length > 0) claim(zone, watch.claims.splice(0));
  if (!zone.isRegion) returnPlayers(zone);
  sendStrays(zone);
  if (hasLetters) sendPortions(zone);
  checkPointers(zone);
  noteDeleted(zone);
  expireEnded(zone);
  expireSessions(zone);
  // A new zone runs rules once its greeting is confirmed, so the secret goes first.
  shareSecret(zone);
  if (hasLetters) confirm(zone);
}

function hasDueTimers({ zoned, nowMs }: Zone): boolean {
  return zoned.some(({ feature, state }) => (feature.due?.(state) ?? Infinity) <= nowMs);
}

function readLetters(zone: Zone): void {
  const { letters } = zone.state;
  const stuck = new Set<number>();
  let room = READ_BYTES_MAX;
  for (const { id, origin, bytes } of [...letters]) {
    if (stuck.has(origin)) continue;
    if (room <= 0) return zone.wake('lettersMs');
    const takeBack = zone.means.mark();
    try {
      read(zone, origin, bytes);
      letters.delete(id);
      room -= bytes.length;
    } catch (cause) {
      takeBack();
      stuck.add(origin);
      zone.means.failed(ZONES, cause);
      zone.wake('lettersMs', zone.nowMs + UNREAD_AGAIN_MS);
    }
  }
}

function read(zone: Zone, origin: number, bytes: Uint8Array): void {
  const { head: said, body } = decodeLetter(bytes);
  const { clock, othersMs, earlierUntilMs } = zone.head;
  zone.set({
    clock: Math.max(clock, said.stamp) + 1,
    othersMs: Math.max(othersMs, said.nowMs),
    earlierUntilMs: Math.max(earlierUntilMs, said.earlierUntilMs),
  });
  zone.setPeer(origin, carries(said.kind) ? { taken: said.stamp, isOwed: true } : {});
  READERS[said.kind](zone, body as never, origin);
}

function confirm(zone: Zone): void {
  for (const { log, taken } of [...zone.state.peers].filter(({ isOwed }) => isOwed)) {
    post(zone, log, 'confirmed', taken);
    zone.setPeer(log, { isOwed: false });
  }
}

/** A zone that began with newer code learns from this letter that it may convert the rows which it has kept. */
function sendOutdated(zone: Zone): void {
  const { outdated, isOutdatedSent } = zone.head;
  if (isOutdatedSent) return;
  zone.set({ isOutdatedSent: true });
  for (const { log } of [...zone.state.peers]) post(zone, log, 'outdated', outdated);
}
