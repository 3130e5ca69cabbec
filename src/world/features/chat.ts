// Chat: what players say to their region and to the whole world.
//
// Players ask. Promise: regional. A channel of the region is a part of the region's log. On the world
// channel each region orders what is said in it, and sends it to the others by events; everybody shows all of
// it by time, then region, then number. So a region that is cut off talks on, and once it is heard again
// all regions show the same.
// 1. What one region says on the world channel is seen everywhere in the order in which it was said.
// 2. Bounded: the newest `CHAT_HISTORY_MAX` messages of each channel, of each region on the world's.
// 3. A player says so much in so long, by the log's time, and no more.
//
// Written by hand, as the ledger is. On tables a message costs a region's log a sixth more. And a player who is refused as too fast
// has others forgotten who have been silent, while a studio's rule changes nothing when it refuses.
import { type ByteReader, ByteWriter } from '../../base/bytes.ts';
import { CorruptionError, type Decision, done, rejected } from '../../base/errors.ts';
import type { Pace } from '../../base/pace.ts';
import { atOnce, type Loading, type Slices } from '../../base/slices.ts';
import type { EventShape } from '../../wire/events.ts';
import {
  CHAT_HISTORY_MAX,
  chatHistory,
  type ChatMessage,
  chatMessage,
  say,
  type SentMessage,
} from '../../wire/regional-calls.ts';
import { type Infer, integer, list, object } from '../../wire/schema.ts';
import { RowChanges } from '../row-changes.ts';
import { atPace, command, type CommandContext, type EventContext, type Feature, query, taker } from '../feature.ts';
import { isIdle, vouched } from '../idle-promise.ts';
import { UndoLog } from '../tables/undo-log.ts';
import { Speakers } from './chat-speakers.ts';

export const REGION_CHANNEL = 'region';
export const WORLD_CHANNEL = 'world';
export const SAY_PACE: Pace = { everyMs: 1_000, burst: 5 };

type History = readonly ChatMessage[];

export interface Chat {
  region: History;
  /** By the number of the region that it was said in, this one's among them. */
  world: Map<number, History>;
  readonly speakers: Speakers;
  readonly undoLog: UndoLog;
  readonly facts: RowChanges;
}

/** Between regions: what one says on the world channel. */
export const chatHeard: EventShape<ChatMessage> = {
  name: 'chat.heard',
  args: chatMessage,
  personal: { marks: { player: { kind: 'player' }, text: { kind: 'text', blank: '-' } } },
};

export const chat: Feature<Chat> = vouched<Feature<Chat>>({
  name: 'chat',
  promise: 'regional',
  version: 1,
  needs: [],
  commands: { say: atPace(SAY_PACE, command('player', say, applySay)) },
  queries: {
    history: query('player', chatHistory, (state: Chat, { channel }) => {
      if (channel === REGION_CHANNEL) return done(state.region);
      return channel === WORLD_CHANNEL ? done(merged(state.world)) : rejected('unknown-channel');
    }),
  },
  pushes: { said: chatMessage },
  events: [taker(chatHeard, hear)],
  create,
  advance() {},
  [isIdle]: () => true,
  faultUndoLog: ({ undoLog }) => undoLog,
  save(state, writer) {
    for (const part of atOnce(slices(state))) writer.raw(part);
  },
  load,
  slices,
  facts: ({ facts }) => facts.take(),
});

/** As players are shown it, the oldest first: what was said to the region, then to the world. */
export function messagesIn({ region, world }: Chat): readonly (readonly ChatMessage[])[] {
  return [region, merged(world)];
}

function create(): Chat {
  const undoLog = new UndoLog();
  const speakers = new Speakers(SAY_PACE, undoLog);
  return { region: [], world: new Map(), speakers, undoLog, facts: new RowChanges(undoLog) };
}

function applySay(
  state: Chat,
  { channel, text }: Infer<typeof say.args>,
  context: CommandContext,
): Decision<SentMessage, 'unknown-channel' | 'too-fast'> {
  if (channel !== REGION_CHANNEL && channel !== WORLD_CHANNEL) return rejected('unknown-channel');
  const { player, order: number, nowMs: timeMs, here, tellRegion, emit } = context;
  if (!state.speakers.maySpeak(player, timeMs)) return rejected('too-fast');
  noteHistories(state);
  const message: ChatMessage = { channel, region: here.name, number, player, text, timeMs };
  if (channel === REGION_CHANNEL) {
    state.region = lengthened(state.region, message);
  } else {
    remember(state.world, here.number, message);
    // Who is away for long misses the oldest, which he could not show in his history any more.
    for (const to of here.otherRegions) emit(chatHeard, message, { to, keep: 'latest' });
  }
  state.facts.note('chat', number, { channel, player, text });
  tellRegion('chat', message);
  return done({ region: message.region, number, timeMs });
}

function hear(state: Chat, message: ChatMessage, { origin, tellRegion }: EventContext): void {
  noteHistories(state);
  remember(state.world, origin, message);
  tellRegion('chat', message);
}

/** Call it before a history changes. Histories never change in place, so references are enough to restore them. */
export function noteHistories(state: Chat): void {
  const [region, world] = [state.region, new Map(state.world)];
  state.undoLog.begin({ undo: () => void Object.assign(state, { region, world }) }, 0, undefined);
  state.undoLog.end();
}

function remember(world: Map<number, History>, origin: number, message: ChatMessage): void {
  world.set(origin, lengthened(world.get(origin) ?? [], message));
}

function lengthened(history: History, message: ChatMessage): History {
  return [...history.slice(-(CHAT_HISTORY_MAX - 1)), message];
}

/** What everyone shows, whatever arrived in which order. */
function merged(world: ReadonlyMap<number, History>): History {
  return [...world.values()].flat().sort(byTime).slice(-CHAT_HISTORY_MAX);
}

function byTime(a: ChatMessage, b: ChatMessage): number {
  if (a.timeMs !== b.timeMs) return a.timeMs - b.timeMs;
  if (a.region !== b.region) return a.region < b.region ? -1 : 1;
  return a.number - b.number;
}

/** As they are saved, before the speakers. */
const channels = object({
  region: chatHistory.value,
  world: list(
    object({ origin: integer(0, Number.MAX_SAFE_INTEGER), history: chatHistory.value }),
    Number.MAX_SAFE_INTEGER,
  ),
});

/** The channels are short; speakers may be many. */
function* slices({ region, world, speakers }: Chat): Slices {
  const writer = new ByteWriter();
  channels.encode(writer, { region, world: Array.from(world, ([origin, history]) => ({ origin, history })) });
  return yield* speakers.slices(writer);
}

function* load(reader: ByteReader): Loading<Chat> {
  const { region, world } = channels.decode(reader);
  const state: Chat = { ...create(), region, world: new Map(world.map(({ origin, history }) => [origin, history])) };
  if (state.world.size < world.length)
    throw new CorruptionError('what a region said on the world channel is saved twice');
  yield* state.speakers.load(reader);
  return state;
}
