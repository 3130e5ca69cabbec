// One report: the chat around the message, what the reporters wrote, earlier cases, and the decision.
import type { JSX } from 'preact';
import { ActionButton } from '../kit/action-form.tsx';
import { addressOf } from '../kit/address.ts';
import type { NameOf } from '../kit/call-words.ts';
import type { Field } from '../kit/field-values.ts';
import { Badge, Card, Heading, Note, Time } from '../kit/parts.tsx';
import { namesOf, PlayerLink } from '../kit/players.tsx';
import { may, query, send } from '../kit/server.ts';
import { Loaded, useAnswer } from '../kit/use-answer.tsx';
import { count } from '../kit/words.ts';
import { type Case, CaseList } from '../players/case-list.tsx';
import { type Imposed, SanctionBadges, SanctionButtons } from '../players/sanctions.tsx';

interface Message {
  readonly player: number;
  readonly text: string;
  readonly timeMs: number;
  readonly region: string;
  readonly number: number;
}

interface Found {
  readonly case: Case;
  readonly reports: readonly { readonly by: number; readonly why: string; readonly text: string }[];
  readonly earlier: readonly Case[];
}

interface Report extends Found {
  /** It's absent while its region doesn't answer. */
  readonly chat: readonly Message[] | undefined;
  readonly nameOf: NameOf;
}

const CLOSING: readonly Field[] = [
  {
    name: 'isActedOn',
    label: 'Outcome',
    form: { kind: 'flag' },
    choices: [
      ['true', 'I have acted'],
      ['false', 'No rule broken'],
    ],
  },
  { name: 'note', label: 'What you found', hint: 'Only staff read this.', form: { kind: 'text', min: 1, max: 400 } },
];

export async function readReport(number: number): Promise<Report> {
  const found = await query<Found>('cases.get', { case: number });
  const { subject, seenIn: region, player } = found.case;
  const evidence = may('reports.evidence')
    ? await send<readonly Message[]>({ call: 'reports.evidence', args: { subject }, region })
    : undefined;
  const chat = evidence === undefined ? [] : evidence.kind === 'done' ? evidence.value : undefined;
  const nameOf = await namesOf([
    player,
    ...found.reports.map(({ by }) => by),
    ...(chat ?? []).map((each) => each.player),
  ]);
  return { ...found, chat, nameOf };
}

export function ReportPage({ number }: { readonly number: number }): JSX.Element {
  const reading = useAnswer(() => readReport(number), [number]);
  return (
    <>
      <a href={addressOf(['cases'])}>← All cases</a>
      {reading.value === undefined && <Heading title={`Report ${number}`} />}
      <Loaded from={reading}>{(report) => <ReportView report={report} />}</Loaded>
    </>
  );
}

function ReportView({ report }: { readonly report: Report }): JSX.Element {
  const { case: about, reports, earlier, nameOf } = report;
  const { case: number, player, isOpen } = about;
  const sanctions = useAnswer(() => query<readonly Imposed[]>('moderation.list', { player }), [player]).value ?? [];
  const actions = isOpen && (
    <>
      <SanctionButtons who={{ player, name: nameOf(player) }} report={number} />
      <CloseButton about={about} name={nameOf(player)} />
    </>
  );
  return (
    <>
      <Heading title={`Report ${number}`} actions={actions}>
        <div class="row">
          <span>
            About <PlayerLink player={player} name={nameOf(player)} />, since <Time atMs={about.openedAtMs} />
          </span>
          <SanctionBadges list={sanctions} />
        </div>
      </Heading>
      {!isOpen && (
        <Note tone="good">
          <p>
            {about.closedBy} closed this on <Time atMs={about.closedAtMs} />, as "
            {about.isActedOn ? 'acted on' : 'no rule broken'}": <bdi>{about.note}</bdi>
          </p>
        </Note>
      )}
      <Chat report={report} />
      <div class="columns">
        <Card title={count(about.reports, 'reporter')}>
          {reports.map(({ by, why, text }) => (
            <p key={by}>
              <PlayerLink player={by} name={nameOf(by)} /> <Badge>{why}</Badge> <bdi>{text}</bdi>
            </p>
          ))}
        </Card>
        <Card title="Other reports about them">
          <CaseList cases={earlier} />
        </Card>
      </div>
    </>
  );
}

function CloseButton({
  about: { case: number, player },
  name,
}: {
  readonly about: Case;
  readonly name: string;
}): JSX.Element | null {
  if (!may('cases.close')) return null;
  return (
    <ActionButton
      name={`close case ${number}`}
      title={`Close report ${number} about ${name}`}
      verb="Close the report"
      look="primary"
      fields={CLOSING}
      toCall={(values) => ({ call: 'cases.close', args: { ...values, case: number, player } })}
      why={() => `report ${number}`}
      onDone={() => location.assign(addressOf(['cases']))}
    />
  );
}

export function Chat({ report: { case: about, chat, nameOf } }: { readonly report: Report }): JSX.Element {
  const isMeant = (said: Message): boolean =>
    about.number === 0 ? said.player === about.player : said.number === about.number && said.region === about.region;
  return (
    <Card title="Chat" actions={<small>The server kept this, so nobody can forge it.</small>}>
      {about.message !== '' && !chat?.some(isMeant) && (
        <p>
          The reported message:{' '}
          <q>
            <bdi>{about.message}</bdi>
          </q>
        </p>
      )}
      {chat === undefined && <Note tone="warn">The chat is in a region that doesn't answer now.</Note>}
      {chat?.length === 0 && <p class="soft">No chat was kept.</p>}
      <ol class="plain chat">
        {chat?.map((said) => (
          <li class={isMeant(said) ? 'meant' : undefined}>
            <small>
              <Time atMs={said.timeMs} />
            </small>
            <PlayerLink player={said.player} name={nameOf(said.player)} />
            <span>
              <bdi>{said.text}</bdi> {isMeant(said) && about.number > 0 && <Badge tone="bad">reported</Badge>}
            </span>
          </li>
        ))}
      </ol>
    </Card>
  );
}
