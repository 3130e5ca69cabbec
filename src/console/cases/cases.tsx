// The page "Cases": the reports and appeals that wait for staff, the most urgent first.
import type { JSX } from 'preact';
import { type Address, addressOf, numberIn } from '../kit/address.ts';
import { Badge, Card, Heading, Table, Time } from '../kit/parts.tsx';
import { namesOf, PlayerLink } from '../kit/players.tsx';
import { may, query } from '../kit/server.ts';
import { Loaded, useAnswer } from '../kit/use-answer.tsx';
import { count, untilText } from '../kit/words.ts';
import type { Case } from '../players/case-list.tsx';
import { AppealPage, readAppeals } from './appeal.tsx';
import { ReportPage } from './report.tsx';

export function Cases({ parts: [first, player, appeal] }: Address): JSX.Element {
  const [report, ofPlayer, ofAppeal] = [numberIn(first), numberIn(player), numberIn(appeal)];
  if (report !== undefined) return <ReportPage key={report} number={report} />;
  if (first === 'appeals' && ofPlayer !== undefined && ofAppeal !== undefined)
    return <AppealPage key={ofAppeal} player={ofPlayer} number={ofAppeal} />;
  return (
    <>
      <Heading title="Cases">What players have reported, and what they appeal against.</Heading>
      {may('cases.list') && <Reports />}
      <Appeals />
    </>
  );
}

function Reports(): JSX.Element {
  const reading = useAnswer(async () => {
    const list = await query<{ readonly open: number; readonly cases: readonly Case[] }>('cases.list', {});
    return { ...list, nameOf: await namesOf(list.cases.map(({ player }) => player)) };
  }, []);
  // Only the feature `reports` opens cases. A world that gave it up may still have open ones.
  if (!may('reports.evidence') && !reading.value?.open) return <></>;
  return (
    <Card
      title="Reports"
      actions={reading.value && reading.value.open > 0 && <Badge tone="warn">{reading.value.open} open</Badge>}
    >
      <Loaded from={reading}>
        {({ open, cases, nameOf }) => (
          <>
            <Table
              label="Open reports"
              rows={cases}
              empty="No report is open."
              columns={[
                {
                  title: 'Case',
                  cell: (each) => (
                    <a class="whole" href={addressOf(['cases', each.case])}>
                      Report {each.case}
                    </a>
                  ),
                },
                { title: 'About', cell: ({ player }) => <PlayerLink player={player} name={nameOf(player)} /> },
                { title: 'For', cell: ({ why }) => <Badge>{why}</Badge> },
                {
                  title: 'Message',
                  cell: ({ message }) =>
                    message !== '' && (
                      <q>
                        <bdi>{message}</bdi>
                      </q>
                    ),
                },
                { title: 'Reporters', isNumber: true, cell: ({ reports }) => reports },
                { title: 'Since', cell: ({ openedAtMs }) => <Time atMs={openedAtMs} /> },
              ]}
            />
            {open > cases.length && (
              <small>{`The ${count(open - cases.length, 'less urgent report')} will appear as you close these.`}</small>
            )}
          </>
        )}
      </Loaded>
    </Card>
  );
}

function Appeals(): JSX.Element {
  const reading = useAnswer(async () => {
    const appeals = await readAppeals(null);
    return { appeals, nameOf: await namesOf(appeals.map(({ player }) => player)) };
  }, []);
  return (
    <Card title="Appeals">
      <Loaded from={reading}>
        {({ appeals, nameOf }) => (
          <Table
            label="Open appeals"
            rows={appeals}
            empty="No appeal is open."
            columns={[
              {
                title: 'Case',
                cell: ({ player, appeal }) => (
                  <a class="whole" href={addressOf(['cases', 'appeals', player, appeal])}>
                    Appeal {appeal}
                  </a>
                ),
              },
              { title: 'From', cell: ({ player }) => <PlayerLink player={player} name={nameOf(player)} /> },
              { title: 'Against', cell: ({ kind, untilMs, by }) => `${by}'s ${kind} ${untilText(untilMs)}` },
              {
                title: 'They write',
                cell: ({ text }) => (
                  <q class="clipped">
                    <bdi>{text}</bdi>
                  </q>
                ),
              },
              { title: 'Since', cell: ({ atMs }) => <Time atMs={atMs} /> },
            ]}
          />
        )}
      </Loaded>
    </Card>
  );
}
