// Reports in `status` the gifts that were prepared but never opened.
//
// `view.ts` calls it. It's pure.
import type { GroupAudit } from '../../wire/status/status.ts';
import type { TroubleView } from '../../wire/status/world-view.ts';
import { catalogueGifts, gifts, type SentGift } from '../../system/gifts.ts';
import { mostAdvancedCopies, readFact } from './audits.ts';
import { count } from '../core/lines.ts';

const SENT = 'gifts.sent';
/** A newer gift isn't reported, because somebody may be about to confirm it. */
const SOON_MS = 600_000;
/** A world with a catalogue also reports each gift's stacks. */
const SCHEMAS = [gifts, catalogueGifts()].flatMap(({ queries }) => queries['sent']?.value ?? []);

export function waitingGifts(audits: readonly GroupAudit[]): readonly TroubleView[] {
  const sent = mostAdvancedCopies(audits, (call) => call === SENT).flatMap(
    ({ facts }) =>
      (SCHEMAS.map((schema) => readFact(schema, facts[SENT])).find(Array.isArray) ?? []) as readonly SentGift[],
  );
  return sent
    .filter(({ isOpen, waitsMs }) => !isOpen && waitsMs >= SOON_MS)
    .map(({ gift, players, waitsMs }) => {
      const text = `the gift to ${count(players, 'player')} isn't open yet: a second person confirms it, or end it with \`bluemarble player gift --withdraw ${gift} --why …\``;
      return { node: `gift ${gift}`, about: 'gifts', text, times: 1, lastsMs: waitsMs };
    });
}
