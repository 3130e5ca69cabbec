// Describes how a log tells a gateway what a watched query has read, and what has changed since.
//
// `world/watched` answers, and `services/gateway/live-source.ts` compares reads with changes.
// - A topic names one way to read a table, such as by one index. Gateways only compare topics.
// - A digest stands for one value of a key or index. A mark is a text that sorts as an index's value does.
// All three mean the same on every copy. Two values may share a digest or a mark, which only costs a needless run.
import { shape } from '../calls/call-shape.ts';
import { integer, type Infer, list, nullable, object, type Schema, text } from '../schema.ts';
import { looking, lookedFields } from './live-queries.ts';

/** Each feature has this query. It runs a player's query, and returns the result with its reads. */
export const RUN = '$run';
/** This query returns the changes in some topics. The node that answers goes on to send later changes. */
export const NEWS = '$news';
/** A node sends a gateway the news of a feature at most once in this time. */
export const NEWS_EVERY_MS = 100;
/** A gateway repeats its question this often. That finds a node that has lost its log without a word. */
export const RENEW_MS = 3_000;

/** This topic changes with every part of the feature. */
export const ANY_TOPIC = '*';
/** A feature has at most this many topics. Further queries depend on `ANY_TOPIC`. */
export const TOPICS_MAX = 256;
/** If a query reads more values, the table with the most reads counts as read whole. */
export const READ_VALUES_MAX = 4_096;
/** If a query reads more ranges of one index, the table counts as read whole. */
export const READ_RANGES_MAX = 64;
/** This limits an answer, and a log's memory of one topic. Beyond it, the whole topic counts as changed. */
export const CHANGED_VALUES_MAX = 4_096;
export const MARK_MAX = 96;
/** Digests stay small integers, which cost no allocation. */
export const DIGESTS: number = 2 ** 30;

const count: Schema<number> = integer(0, Number.MAX_SAFE_INTEGER);
const topic = text(1, 4_096);
const digest = integer(0, DIGESTS - 1);
const mark = text(0, MARK_MAX);

/** `digests` is sorted, and each range includes both ends. */
const read = object({
  topic,
  digests: list(digest, READ_VALUES_MAX),
  ranges: list(object({ from: mark, to: mark }), READ_RANGES_MAX),
});
export type TopicRead = Infer<typeof read>;
export const ANY_READ: TopicRead = { topic: ANY_TOPIC, digests: [], ranges: [] };

const ran = object({ ...lookedFields, reads: list(read, TOPICS_MAX), maxAgeMs: count });
export type RunResult = Infer<typeof ran>;
export const run = shape(looking, ran, []);

/** Both lists are sorted by value. No entry after `order` has changed a row with that value. */
const topicNews = object({
  topic,
  /** Anything in the topic may have changed up to this entry. */
  allAt: count,
  digests: list(object({ value: digest, order: count }), CHANGED_VALUES_MAX),
  marks: list(object({ value: mark, order: count }), CHANGED_VALUES_MAX),
});
export type TopicNews = Infer<typeof topicNews>;

const told = object({
  /** The news covers the entries after this one, up to the reply's own position. */
  after: count,
  /** This copy has first answered with its present state and rules at this entry. */
  beganAt: count,
  topics: list(topicNews, TOPICS_MAX),
});
export type News = Infer<typeof told>;
const question = object({ after: count, topics: list(topic, TOPICS_MAX) });
export type NewsQuestion = Infer<typeof question>;
export const news = shape(question, told, []);

/** A node asks its own copy for at most this many features at once. */
export const LAST_CHANGES_MAX = 1_024;
const lastChange = object({ beganAt: count, changedAt: count });
export type LastChange = Infer<typeof lastChange>;
/** Takes the names of `$news` queries, and returns their features' last changes. An unknown name gets `null`. */
export const LAST_CHANGES = {
  name: '$lastChanges',
  shape: shape(list(topic, LAST_CHANGES_MAX), list(nullable(lastChange), LAST_CHANGES_MAX), []),
};

export function hasChanges({ after, beganAt, topics }: News): boolean {
  if (beganAt > after) return true;
  return topics.some(({ allAt, digests, marks }) => allAt > after || digests.length + marks.length > 0);
}
