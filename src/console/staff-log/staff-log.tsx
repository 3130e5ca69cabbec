// The page "Staff log": who did and saw what, the newest first.
import type { JSX, TargetedEvent } from 'preact';
import { useState } from 'preact/hooks';
import type { StaffLogLine } from '../../wire/console/call-questions.ts';
import { type Address, addressOf, numberIn } from '../kit/address.ts';
import type { NameOf } from '../kit/call-words.ts';
import { FieldInput } from '../kit/field-input.tsx';
import { type Field, readFields } from '../kit/field-values.ts';
import { Badge, Card, DownloadCsv, Heading, Note, Table, Time } from '../kit/parts.tsx';
import { findOnePlayer, namesOf, PlayerLink } from '../kit/players.tsx';
import { ask } from '../kit/server.ts';
import { authorsOf, deedOf, stateOf } from '../kit/staff-words.ts';
import { Loaded, refresh, useAnswer } from '../kit/use-answer.tsx';

const NAME = { kind: 'text', min: 1, max: 64 } as const;
const FILTERS: readonly Field[] = [
  { name: 'by', label: 'Staff member', form: NAME, mayBeEmpty: true },
  { name: 'player', label: 'Player', form: NAME, mayBeEmpty: true, read: findOnePlayer },
];

export function StaffLog({ query }: Address): JSX.Element {
  const [by, player, beforeMs] = [query['by'], numberIn(query['player']), numberIn(query['before'])];
  const reading = useAnswer(async () => {
    const page = await ask({
      kind: 'staff-log',
      ...(by && { by }),
      ...(player && { player }),
      ...(beforeMs && { beforeMs }),
    });
    return { ...page, nameOf: await namesOf(page.lines.map((line) => line.player)) };
  }, [by, player, beforeMs]);
  return (
    <>
      <Heading title="Staff log">What staff have done and seen. Nobody can change it here.</Heading>
      <Filters key={`${by} ${player}`} by={by} player={player} />
      <Loaded from={reading}>
        {({ lines, notes, nextMs, nameOf }) => (
          <Card
            title={beforeMs === undefined ? 'The newest lines' : 'Older lines'}
            actions={<DownloadCsv name="staff-log" rows={() => rowsOf(lines, nameOf)} />}
          >
            {notes.map((note) => (
              <Note tone="warn">{note}</Note>
            ))}
            <Lines lines={lines} nameOf={nameOf} />
            {nextMs !== undefined && (
              <a class="button" href={addressOf(['staff-log'], { by, player, before: nextMs })}>
                Show older lines
              </a>
            )}
          </Card>
        )}
      </Loaded>
    </>
  );
}

function Filters({
  by = '',
  player,
}: {
  readonly by: string | undefined;
  readonly player: number | undefined;
}): JSX.Element {
  const [typed, setTyped] = useState<Readonly<Record<string, string>>>({
    by,
    player: player === undefined ? '' : `#${player}`,
  });
  const [faults, setFaults] = useState<typeof typed>({});
  const submit = async (event: TargetedEvent<HTMLFormElement>): Promise<void> => {
    event.preventDefault();
    const read = await readFields(FILTERS, typed);
    setFaults(read.faults);
    if (Object.keys(read.faults).length > 0) return;
    const address = addressOf(['staff-log'], {
      by: String(read.values['by'] ?? ''),
      player: String(read.values['player'] ?? ''),
    });
    if (address === location.hash) refresh();
    else location.assign(address);
  };
  return (
    <form class="fields filters" role="search" onSubmit={(event) => void submit(event)}>
      {FILTERS.map((field) => (
        <FieldInput
          key={field.name}
          field={field}
          text={typed[field.name] ?? ''}
          fault={faults[field.name]}
          onText={(text) => setTyped({ ...typed, [field.name]: text })}
        />
      ))}
      <button type="submit">Filter</button>
    </form>
  );
}

function Lines({ lines, nameOf }: { readonly lines: readonly StaffLogLine[]; readonly nameOf: NameOf }): JSX.Element {
  const what = (line: StaffLogLine): JSX.Element => (
    <span class={line.call === 'who' ? 'soft' : undefined}>
      {deedOf(line, nameOf)}{' '}
      {stateOf(line) !== '' && <Badge tone={line.state === 'refused' ? 'bad' : 'warn'}>{stateOf(line)}</Badge>}
    </span>
  );
  return (
    <Table
      label="Lines of the staff log"
      rows={lines}
      empty="No line fits."
      columns={[
        { title: 'When', cell: ({ atMs }) => <Time atMs={atMs} /> },
        { title: 'Who', cell: (line) => authorsOf(line) },
        { title: 'What', cell: what },
        { title: 'Player', cell: ({ player }) => player > 0 && <PlayerLink player={player} name={`#${player}`} /> },
        { title: 'Reason', cell: ({ why }) => <bdi>{why}</bdi> },
        { title: 'Number', isNumber: true, cell: ({ staffCall }) => staffCall || '' },
      ]}
    />
  );
}

function rowsOf(lines: readonly StaffLogLine[], nameOf: NameOf): readonly (readonly (string | number)[])[] {
  return [
    ['Time', 'Number', 'By', 'Approved by', 'Call', 'What', 'Player', 'Reason', 'Outcome'],
    ...lines.map((line) => {
      const { atMs, staffCall, by, confirmedBy, call, player, why } = line;
      return [
        new Date(atMs).toJSON(),
        staffCall || '',
        by,
        confirmedBy,
        call,
        deedOf(line, nameOf),
        player || '',
        why,
        stateOf(line) || 'done',
      ];
    }),
  ];
}
