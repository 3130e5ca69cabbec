// Lists the reports about one player. The player's page and a report's page show it.
import type { JSX } from 'preact';
import { addressOf } from '../kit/address.ts';
import { Badge, Time } from '../kit/parts.tsx';

/** What players have reported about one message, or about a player if `number` is 0. */
export interface Case {
  readonly case: number;
  readonly player: number;
  readonly region: string;
  readonly number: number;
  /** The region `seenIn` keeps the chat under this name. */
  readonly subject: string;
  readonly seenIn: string;
  readonly message: string;
  readonly why: string;
  readonly reports: number;
  readonly isOpen: boolean;
  readonly openedAtMs: number;
  readonly isActedOn: boolean;
  readonly note: string;
  readonly closedBy: string;
  readonly closedAtMs: number;
}

export function CaseList({ cases }: { readonly cases: readonly Case[] }): JSX.Element {
  return (
    <>
      {cases.length === 0 && <p class="soft">None.</p>}
      {cases.map(({ case: number, why, message, isOpen, isActedOn, openedAtMs }) => (
        <p key={number}>
          <a href={addressOf(['cases', number])}>Report {number}</a> for {why}{' '}
          <Badge tone={isOpen ? 'warn' : isActedOn ? 'bad' : 'plain'}>
            {isOpen ? 'open' : isActedOn ? 'acted on' : 'no rule broken'}
          </Badge>{' '}
          <small>
            <Time atMs={openedAtMs} />
          </small>{' '}
          {message !== '' && (
            <q class="clipped">
              <bdi>{message}</bdi>
            </q>
          )}
        </p>
      ))}
    </>
  );
}
