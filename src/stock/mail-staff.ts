// Lets staff send letters from the studio, with newly created gold and items.
//
// Guarantee: linearizable, in the log of `mail`. These are ordinary letters, so every released client can show and take
// them. Players can't write to themselves, so a letter with the same sender and recipient is from the studio. Its goods
// belong to the player from the start. Unclaimed goods unlock after 30 days, so nothing is lost.
import { actingFeature, call, feature, reject, type StockFeature, t } from '../authoring/index.ts';
import { GOLD_MAX, TRADE_ITEMS_MAX } from '../wire/calls.ts';
import { KIND_MAX } from '../world/ledger/ledger.ts';
import { LETTER_MS, LETTERS_MAX, mailDefinition, TEXT_MAX, withKinds } from './mail.ts';

const calls = feature('linearizable', mailDefinition.parts).commandsBy('operator', {
  /** `items` lists the kinds of the items to create. */
  'mail.post': call(
    {
      takes: {
        player: t.player,
        text: t.visibleText(TEXT_MAX),
        gold: t.int(0, GOLD_MAX).default(0),
        items: t.list(t.text(1, KIND_MAX), TRADE_ITEMS_MAX).default([]),
      },
      returns: { letter: t.int },
      refuses: ['not-open', 'letterbox-full', 'too-much-gold', 'too-many-items'],
      spends: ({ player }) => ({ player }),
    },
    ({ holdings, letters, now, tell }, { player, text, gold, items: kinds }) => {
      if (letters.countBy('to', player) >= LETTERS_MAX) return reject('letterbox-full');
      const refused = holdings.room(player, { gold, items: kinds.length });
      if (refused) return reject(refused);
      holdings.earn(player, gold);
      const items = kinds.map((kind) => holdings.make(player, kind));
      holdings.hold(player, { gold, items });
      const sent = letters.insert({ from: player, to: player, text, gold, items, endsAtMs: now + LETTER_MS });
      tell(player, 'received', withKinds(holdings, sent));
      return sent;
    },
  ),
});

export const mailStaff: StockFeature<typeof calls> = {
  ...actingFeature('mail-staff', 'mail', calls),
  stockTraits: {
    staffRights: [{ role: 'support', does: 'give or take gold and items, up to a daily limit', calls: 'mail.post' }],
  },
};
