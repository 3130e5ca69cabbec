// The calls of chat, as `calls.ts` describes those of the groups, and the jobs and limits of crafting.
//
// A region's copies answer them; every region has channels and workshops of its own.
import { shape } from './call-shape.ts';
import { type ObjectOf, t } from '../columns.ts';
import { type Infer, integer, list, object, text } from '../schema.ts';
import { visibleText } from '../visible-text.ts';

export const CHAT_TEXT_MAX = 200;
/** Of each channel and, on the world channel, of each region: older messages are forgotten. */
export const CHAT_HISTORY_MAX = 100;
/** Of one player, whatever their state, until they are collected. */
export const CRAFT_JOBS_MAX = 8;
/** Of each material that one player has in one region. */
export const STOCK_MAX = 1_000;
/** More kinds of materials than any world's recipes name. */
const MATERIALS_MAX = 32;
const ID_MAX: number = Number.MAX_SAFE_INTEGER;

/** What refused jobs give back may lie above what may be gathered. */
export const material = { kind: t.slug(32), count: t.int(0, STOCK_MAX * 2) };
export type Material = ObjectOf<typeof material>;

/** A job of a workshop. */
export const job = {
  job: t.int(1),
  recipe: t.slug(32),
  /** The rare item that goes into it, 0 for none. */
  item: t.int,
  /**
   * - `claiming`: the rare item is asked of the economy; the work has not begun.
   * - `working`: done at `finishesAtMs`, from when on it may be collected.
   * - `delivering`: the economy is asked to put the product into the player's holdings.
   * - `made`: it is there, as item number `made`; 0 where that was forgotten, for `reason`.
   * - `refused`: the economy did not give the rare item, for `reason`; what else it took is back.
   */
  state: t.word('claiming', 'working', 'delivering', 'made', 'refused'),
  /** By the log's time, Unix ms; 0 while that is not known. */
  finishesAtMs: t.int,
  /** The number of the item that it became; 0 for none yet. */
  made: t.int,
  /** Why it was refused, or not made yet; `went-back`: what became of it is forgotten here. */
  reason: t.text(64),
};
export type Job = ObjectOf<typeof job>;
export const workshop = {
  materials: t.list(t.object(material), MATERIALS_MAX),
  jobs: t.list(t.object(job), CRAFT_JOBS_MAX),
};
export type Workshop = ObjectOf<typeof workshop>;

const word = text(1, 32, /^[a-z-]+$/, 'a-z and -');
/** What names a message that was said. */
const sent = { region: text(1, 32), number: integer(1, ID_MAX), timeMs: integer(0, ID_MAX) };
const sentMessage = object(sent);
export type SentMessage = Infer<typeof sentMessage>;
/**
 * A message as everyone sees it. `region` and `number` name it for ever; a channel's order is that of
 * `timeMs`, then `region`, then `number`, and within one region that is the order of its log.
 * Its text was looked at when it was said: another rule must not make older states unreadable.
 */
export const chatMessage = object({
  channel: word,
  region: sent.region,
  number: sent.number,
  player: integer(1, ID_MAX),
  text: text(1, CHAT_TEXT_MAX),
  timeMs: sent.timeMs,
});
export type ChatMessage = Infer<typeof chatMessage>;

export const say = shape(object({ channel: word, text: visibleText(CHAT_TEXT_MAX) }), sentMessage, [
  'unknown-channel',
  'too-fast',
]);
/** The newest messages of a channel, oldest first. */
export const chatHistory = shape(object({ channel: word }), list(chatMessage, CHAT_HISTORY_MAX), ['unknown-channel']);
