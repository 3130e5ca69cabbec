// Mail: players send letters with gold and items, also to players who are offline.
//
// Players call it. Guarantee: linearizable, in the log of `holdings`. Attachments stay the sender's, locked in the
// ledger, until somebody takes or returns them. So they're claimed once, and the audit always finds them.
import {
  call,
  type ContextOf,
  feature,
  type ObjectOf,
  push,
  reject,
  type StockFeature,
  stockFeature,
  t,
  table,
} from '../authoring/index.ts';
import {
  type CarriedGoods,
  catalogueGoods,
  hasStacks,
  PLAIN_GOODS,
  type PlainFeature,
} from '../system/carried-goods.ts';
import { GOLD_MAX, TRADE_ITEMS_MAX } from '../wire/calls/calls.ts';
import type { Rejection } from '../wire/calls/offer.ts';
import type { Catalogue } from '../wire/economy/item-catalogue.ts';
import { tableNamed } from '../world/core/counting.ts';
import { stillLocked } from '../world/ledger/locks.ts';
import type { Lock } from '../world/goods/stake.ts';
import { PLAYER_MARK, TEXT_MARK } from '../world/hooks/personal-rules.ts';
import { goodsInRows } from './held-goods.ts';
import { isGone } from '../world/core/player-status.ts';
import { isRevised } from '../world/core/revision.ts';
import { fairlyListed } from '../system/sender-shares.ts';
import {
  type DealMoment,
  dealRefusal,
  hadUsedShare,
  hasUsedShare,
  tradeLimitsOf,
} from '../world/ledger/trade-limits.ts';

export const TEXT_MAX = 400;
/** A player can have this many sent letters waiting, and as many from the studio. A letterbox has no limit. */
export const LETTERS_MAX = 100;
/** Before the gate `sender-shares`, these last places of a letterbox are the studio's. */
const STUDIO_PLACES = 10;
/** A page has at most 50 KB, so that a phone loads it in a second or two. */
const LETTERS_PER_PAGE = 20;
/** After this time, unclaimed goods go back and the letter is deleted. */
export const LETTER_MS: number = 30 * 86_400_000;

const head = { letter: t.id, from: t.player.index, to: t.player.index, text: t.text(TEXT_MAX), gold: t.int };
const number = { letter: t.int };

/** Returns the columns of a letter as players see it. */
function letterOf(goods: CarriedGoods) {
  const items = t.list(t.object({ id: t.int, kind: t.text(32), ...goods.props }), TRADE_ITEMS_MAX);
  return { ...head, items, endsAtMs: t.time, ...goods.stacks };
}

function definitionOf(goods: CarriedGoods) {
  return feature('linearizable', {
    holdings: goods.holdings,
    letters: table({ ...head, endsAtMs: t.time, items: t.items(TRADE_ITEMS_MAX), ...goods.stacks }),
    received: push(letterOf(goods)),
    taken: push(number),
    returned: push(number),
  }).savedAs(goods.version, {
    letters: { name: 'mail', told: [], ordered: [], timer: { column: 'endsAtMs', of: 'letter', isInRow: true } },
  });
}

/** `mail` and `mail-staff` share these parts. */
export function mailParts(goods: CarriedGoods): Definition['parts'] {
  return definitionOf(goods).parts;
}

type Definition = ReturnType<typeof definitionOf>;
type Calls = ReturnType<typeof callsOf>;
type Office = Pick<ContextOf<Definition>, 'holdings' | 'letters' | 'tell' | 'here'>;
type Sent = ReturnType<Office['letters']['insert']>;
type Letter = ObjectOf<ReturnType<typeof letterOf>>;
interface Looked {
  readonly holdings: Pick<Office['holdings'], 'kindsOf'>;
  readonly letters: Pick<Office['letters'], 'by'>;
}

// oxlint-disable-next-line eslint/max-lines-per-function -- a feature is one expression
function callsOf(goods: CarriedGoods) {
  const letter = letterOf(goods);
  return definitionOf(goods)
    .commands({
      send: call(
        {
          takes: {
            to: t.int,
            text: t.visibleText(TEXT_MAX),
            gold: t.int(0, GOLD_MAX),
            items: t.distinct(t.int, TRADE_ITEMS_MAX),
            ...goods.stacks,
          },
          returns: number,
          refuses: [
            'not-open',
            'same-player',
            'no-such-player',
            'not-enough-gold',
            'not-yours',
            'item-locked',
            'letterbox-full',
            ...goods.giveRefusals,
          ],
          spends: ({ gold, items, stacks }) => ({ gold, items, stacks }),
        },
        ({ holdings, letters, player, order, now, tell, here }, { to, text, gold, items, stacks }) => {
          if (!holdings.has(player)) return reject('not-open');
          if (to === player) return reject('same-player');
          if (!holdings.has(to) || isGone(here, to)) return reject('no-such-player');
          if (mayNotSend({ letters, here }, player, to)) return reject('letterbox-full');
          const refused = holdings.hold(player, { gold, items, stacks });
          if (refused) return reject(refused);
          if (goods.hasCatalogue && !holdings.isTradeable({ items, stacks })) return reject('untradeable');
          const sent = letters.insert({ from: player, to, text, gold, items, stacks, endsAtMs: now + LETTER_MS });
          const closed = letterRefusal('mail.send', sent, { player, order, now, here });
          if (closed) return closed;
          tell(to, 'received', withKinds(holdings, sent));
          return sent;
        },
      ),
      /** Takes the attachments, once, and removes the letter from the letterbox. */
      take: call(
        {
          takes: number,
          returns: letter,
          refuses: ['no-such-letter', 'too-much-gold', 'too-many-items', ...goods.bagRefusals],
          spends: () => ({}),
        },
        ({ holdings, letters, player, order, now, tell, here }, { letter: asked }) => {
          const sent = letters.get(asked);
          if (sent?.to !== player) return reject('no-such-letter');
          const { gold, items, stacks = sent.stacks } = stillLocked(lockOf(sent), sent.from, here);
          const closed = letterRefusal('mail.take', sent, { player, order, now, here });
          if (closed) return closed;
          const refused = holdings.pass(sent.from, player, { gold, items, stacks });
          // Nobody without holdings gets a letter.
          if (refused) return reject(refused === 'no-such-player' ? 'no-such-letter' : refused);
          letters.delete(asked);
          tell(sent.from, 'taken', sent);
          return withKinds(holdings, { ...sent, gold, items, stacks });
        },
      ),
      /** Returns the attachments to the sender. The recipient or the sender can call it until the letter is taken. */
      return: call(
        { takes: number, refuses: ['no-such-letter'], spends: () => ({}) },
        ({ player, ...state }, { letter: asked }) => {
          const sent = state.letters.get(asked);
          if (sent === undefined || (sent.to !== player && sent.from !== player)) return reject('no-such-letter');
          return returnLetter(state, sent);
        },
      ),
    })
    .queries({
      /**
       * Lists the player's received letters, then their sent letters that still wait, each oldest first. Of more than 200,
       * it prefers the studio's, those with goods, and those of senders who have written few.
       */
      mine: call({ returns: t.list(t.object(letter), 2 * LETTERS_MAX) }, ({ holdings, letters, player }) => {
        const sent = sentBy(letters, player);
        const received = fairlyListed(letters.by('to', player), 2 * LETTERS_MAX - sent.length, senderOf, rankOf);
        return [...received, ...sent].map((each) => withKinds(holdings, each));
      }),
      /** Lists all those letters by number, in pages. `more` says whether others follow. */
      list: call(
        { takes: { after: t.int }, returns: { letters: t.list(t.object(letter), LETTERS_PER_PAGE), more: t.flag } },
        ({ holdings, letters, player }, { after }) => {
          const left = [...letters.by('to', player), ...sentBy(letters, player)]
            .filter((sent) => sent.letter > after)
            .sort((a, b) => a.letter - b.letter);
          const page = left.slice(0, LETTERS_PER_PAGE).map((each) => withKinds(holdings, each));
          return { letters: page, more: left.length > LETTERS_PER_PAGE };
        },
      ),
    })
    .at('letters.endsAtMs', returnLetter);
}

export const mail = mailOf(PLAIN_GOODS) as unknown as PlainFeature<Calls>;

/** Returns the version for worlds with a catalogue. Its letters also carry stacks, and show properties. */
export function catalogueMail(catalogue?: Catalogue): StockFeature<Calls> {
  return mailOf(catalogueGoods(catalogue));
}

function mailOf(goods: CarriedGoods): StockFeature<Calls> {
  return {
    ...stockFeature('mail', callsOf(goods)),
    stockTraits: {
      heldGoods: goodsInRows({
        table: 'mail',
        holds: hasGoods,
        goods: ['gold or items in 1 letter', 'gold or items in # letters'],
        advice:
          'Run `bluemarble feature close mail.send --why closing`, and wait until the letters are taken or have expired',
      }),
      locks: (state, player) => tableNamed<Sent>(state, 'mail').by('from', player).map(lockOf),
      withdraw(state, { player, isAll, tell }) {
        const letters = tableNamed<Sent>(state, 'mail');
        // A letter from the studio has the player as both sender and recipient.
        const own = isAll ? letters.by('from', player).filter((sent) => sent.to !== player && hasGoods(sent)) : [];
        for (const { letter } of own) {
          letters.delete(letter);
          tell(player, 'mail.returned', { letter });
        }
        return own.map(lockOf);
      },
      personal: { tables: { mail: { marks: { from: PLAYER_MARK, to: PLAYER_MARK, text: TEXT_MARK } } } },
    },
  };
}

function mayNotSend({ letters, here }: Pick<Office, 'letters' | 'here'>, sender: number, to: number): boolean {
  if (isRevised(here, 'sender-shares')) return hasUsedShare(sentBy(letters, sender), { to, max: LETTERS_MAX }, here);
  if (letters.by('from', sender).length >= LETTERS_MAX) return true;
  const waiting = letters.by('to', to);
  if (tradeLimitsOf(here) === null) return waiting.length >= LETTERS_MAX;
  return waiting.length >= LETTERS_MAX - STUDIO_PLACES || hadUsedShare(sender, waiting, LETTERS_MAX);
}

/** A letter without goods is no trade, and neither is one from the studio. */
function letterRefusal(call: 'mail.send' | 'mail.take', sent: Sent, moment: DealMoment): Rejection<never> | undefined {
  const { from, to } = sent;
  return from !== to && hasGoods(sent) ? dealRefusal(call, { from, to, give: lockOf(sent) }, moment) : undefined;
}

function hasGoods(sent: Sent): boolean {
  return sent.gold > 0 || sent.items.length > 0 || hasStacks(sent);
}

function lockOf({ letter: number, gold, items, stacks }: Sent): Lock {
  return { number, gold, items, stacks };
}

function returnLetter({ holdings, letters, tell, here }: Office, sent: Sent): void {
  holdings.free(sent.from, stillLocked(lockOf(sent), sent.from, here));
  letters.delete(sent.letter);
  tell(sent.from, 'returned', sent);
}

/** A letter from the studio has the player as both sender and recipient. */
function sentBy(letters: Looked['letters'], player: number): readonly Sent[] {
  return letters.by('from', player).filter(({ to }) => to !== player);
}

function senderOf({ from }: Sent): number {
  return from;
}

function rankOf(sent: Sent): number {
  if (sent.from === sent.to) return 0;
  return hasGoods(sent) ? 1 : 2;
}

/** Adds the items' kinds and properties from the ledger. A letter stores only their IDs. */
export function withKinds(holdings: Looked['holdings'], sent: Sent): Letter {
  return { ...sent, items: holdings.kindsOf(sent.items) };
}
