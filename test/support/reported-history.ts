// What the books of an economy say after gifts, offers, lots and letters, some of which came back.
import { onlyThese } from '../../src/world/core/feature-versions.ts';
import { auctions } from '../../src/stock/auctions.ts';
import { holdings } from '../../src/system/holdings.ts';
import { mail } from '../../src/stock/mail.ts';
import { trade } from '../../src/system/trade.ts';
import { createVersionedMachine } from '../../src/world/group-machine.ts';
import type { AuditLine } from '../../src/wire/staff/audit-log.ts';
import { AskedGroup } from './asked-group.ts';
import { NOWHERE } from './entry-context.ts';

const HOUR_MS = 3_600_000;

export function reportedHistory(): readonly AuditLine[] {
  const lines: AuditLine[] = [];
  const group = new AskedGroup([holdings, trade, auctions, mail]);
  const { machine } = createVersionedMachine(
    onlyThese(group.features),
    NOWHERE,
    undefined,
    (line) => void lines.push(line),
  );
  machine.restore(group.machine.snapshot());
  group.machine = machine;
  const numberOf = (player: number, call: string, args: unknown): number => {
    const answer = group.ask(player, call, args);
    return answer.kind === 'done' ? answer.order : 0;
  };
  const stake = (gold: number, ...items: readonly number[]): object => ({ gold, items });
  for (const player of [1, 2, 3]) group.ask(player, 'holdings.open');
  group.ask(1, 'trade.give', { to: 2, ...stake(5, 1) });
  // Put aside and taken back, then accepted: item 1 goes on to player 3, item 7 to player 2.
  const withdrawn = numberOf(2, 'trade.offer', { to: 3, give: stake(0, 1), want: stake(9) });
  group.ask(2, 'trade.withdraw', { offer: withdrawn });
  const offer = numberOf(2, 'trade.offer', { to: 3, give: stake(3, 1), want: stake(0, 7) });
  group.ask(3, 'trade.accept', { offer });
  // Sold, unsold, and outbid.
  const lot = numberOf(3, 'auctions.open', { items: [1], gold: 10, forMs: HOUR_MS });
  numberOf(3, 'auctions.open', { items: [8], gold: 900, forMs: HOUR_MS });
  group.ask(1, 'auctions.bid', { lot, gold: 12 });
  group.ask(2, 'auctions.bid', { lot, gold: 20 });
  group.timeMs += HOUR_MS;
  // Taken, and sent back.
  const letter = numberOf(2, 'mail.send', { to: 1, text: 'for you', ...stake(4, 1) });
  group.ask(1, 'mail.take', { letter });
  const returned = numberOf(1, 'mail.send', { to: 3, text: 'and you', ...stake(2, 1) });
  group.ask(3, 'mail.return', { letter: returned });
  return lines;
}
