// One appeal: the sanction, what the player writes, the chat that led to it, and the decision.
import type { JSX } from 'preact';
import { ActionButton } from '../kit/action-form.tsx';
import { addressOf } from '../kit/address.ts';
import type { Field } from '../kit/field-values.ts';
import { Card, Facts, Heading, Note, Time } from '../kit/parts.tsx';
import { namesOf, PlayerLink } from '../kit/players.tsx';
import { may, me, query } from '../kit/server.ts';
import { Trouble } from '../kit/trouble.ts';
import { Loaded, useAnswer } from '../kit/use-answer.tsx';
import { untilText } from '../kit/words.ts';
import { Chat, readReport } from './report.tsx';

export interface Appeal {
  readonly appeal: number;
  readonly player: number;
  readonly kind: 'ban' | 'mute';
  readonly reason: string;
  /** This person imposed the sanction. */
  readonly by: string;
  readonly report: number | null;
  readonly untilMs: number | null;
  readonly text: string;
  readonly atMs: number;
  readonly isOpen: boolean;
  readonly isAccepted: boolean;
  readonly answer: string;
  readonly decidedBy: string;
  readonly decidedAtMs: number;
}

/** Returns all appeals of a player, or for `null` the open ones of all players. */
export async function readAppeals(player: number | null): Promise<readonly Appeal[]> {
  return (await query<{ readonly appeals: readonly Appeal[] }>('moderation.appeals', { player })).appeals;
}

export function AppealPage({ player, number }: { readonly player: number; readonly number: number }): JSX.Element {
  const reading = useAnswer(async () => {
    const about = (await readAppeals(player)).find(({ appeal }) => appeal === number);
    if (about === undefined) throw new Trouble('There is no such appeal.');
    return { about, name: (await namesOf([player]))(player) };
  }, [player, number]);
  return (
    <>
      <a href={addressOf(['cases'])}>← All cases</a>
      <Heading title={`Appeal ${number}`} actions={reading.value?.about.isOpen && <Decision {...reading.value} />} />
      <Loaded from={reading}>{(found) => <AppealView {...found} />}</Loaded>
    </>
  );
}

interface AppealProps {
  readonly about: Appeal;
  readonly name: string;
}

function AppealView({ about, name }: AppealProps): JSX.Element {
  const { player, kind, untilMs, by, reason, report } = about;
  return (
    <>
      {!about.isOpen && (
        <Note tone="good">
          <p>
            {about.decidedBy} {about.isAccepted ? 'accepted' : 'rejected'} this on <Time atMs={about.decidedAtMs} />:{' '}
            <bdi>{about.answer}</bdi>
          </p>
        </Note>
      )}
      <div class="columns">
        <Card
          title="The player writes"
          actions={
            <small>
              <Time atMs={about.atMs} />
            </small>
          }
        >
          <blockquote dir="auto">{about.text}</blockquote>
        </Card>
        <Card title={`The ${kind}`}>
          <Facts
            rows={[
              ['Player', <PlayerLink player={player} name={name} />],
              ['Lasts', untilText(untilMs)],
              ['They read', <bdi>{reason}</bdi>],
              ['By', by],
              report !== null && ['Cause', <a href={addressOf(['cases', report])}>Report {report}</a>],
            ]}
          />
        </Card>
      </div>
      {report !== null && <ChatOf report={report} />}
    </>
  );
}

function ChatOf({ report }: { readonly report: number }): JSX.Element {
  return <Loaded from={useAnswer(() => readReport(report), [report])}>{(found) => <Chat report={found} />}</Loaded>;
}

function Decision({ about: { appeal, player, kind, by }, name }: AppealProps): JSX.Element {
  if (!may('moderation.decideAppeal')) return <p class="soft">A lead decides appeals.</p>;
  if (by === me().name) return <p class="soft">You imposed this {kind}, so a colleague must decide.</p>;
  const fields: readonly Field[] = [
    {
      name: 'isAccepted',
      label: 'Decision',
      form: { kind: 'flag' },
      choices: [
        ['true', `End the ${kind}`],
        ['false', `Keep the ${kind}`],
      ],
    },
    { name: 'answer', label: 'Answer to the player', form: { kind: 'text', min: 1, max: 400 } },
  ];
  return (
    <ActionButton
      name={`decide appeal ${appeal}`}
      title={`Decide the appeal of ${name}`}
      verb="Decide"
      look="primary"
      fields={fields}
      toCall={(values) => ({ call: 'moderation.decideAppeal', args: { ...values, appeal, player } })}
      why={() => `appeal ${appeal}`}
      onDone={() => location.assign(addressOf(['cases']))}
    />
  );
}
