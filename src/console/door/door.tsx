// The page "Door": maintenance, the announcement and the game's lowest version, each with its forms.
import type { JSX } from 'preact';
import type { DoorState } from '../../wire/staff/door-calls.ts';
import { ActionButton } from '../kit/action-form.tsx';
import { Badge, Card, Facts, Heading, Note, Time } from '../kit/parts.tsx';
import { may, query } from '../kit/server.ts';
import { Loaded, useAnswer } from '../kit/use-answer.tsx';
import { count } from '../kit/words.ts';
import { announcing, changingMaintenance, ending, requiringVersion, startingMaintenance } from './door-actions.ts';

export function DoorPage(): JSX.Element {
  const door = useAnswer(() => query<DoorState>('moderation.door'), []);
  return (
    <>
      <Heading title="Door">Who may play, and what all players read. It holds for all realms.</Heading>
      <Loaded from={door}>
        {(state) => (
          <>
            <Maintenance {...state} />
            <div class="columns">
              <Announcement {...state} />
              <Version {...state} />
            </div>
          </>
        )}
      </Loaded>
    </>
  );
}

function Maintenance({ maintenance, staffPlayers }: DoorState): JSX.Element {
  const mayChange = may('moderation.startMaintenance');
  if (maintenance === null)
    return (
      <Card title="Maintenance" actions={mayChange && <ActionButton {...startingMaintenance()} />}>
        <p>
          <Badge tone="good">Open</Badge> Players can log in, and no maintenance is planned.
        </p>
        {!mayChange && <p class="soft">Only an operator can start maintenance.</p>}
      </Card>
    );
  const { text, startsAtMs, expectedEndMs, isOn } = maintenance;
  const end = isOn
    ? ending('endMaintenance', 'Open the world', 'Players return by themselves within a minute.')
    : ending('endMaintenance', 'Cancel maintenance', 'Players no longer see it, and the world stays open.');
  const actions = mayChange && (
    <>
      <ActionButton {...changingMaintenance(maintenance)} />
      <ActionButton {...end} {...(isOn && { look: 'primary' })} />
    </>
  );
  return (
    <Card title="Maintenance" actions={actions}>
      <p>
        <Badge tone={isOn ? 'bad' : 'warn'}>{isOn ? 'Closed' : 'Planned'}</Badge>{' '}
        {isOn ? 'Only staff can play.' : 'Players can still log in, and see that it is coming.'}
      </p>
      <Facts
        rows={[
          ['Players read', <bdi>{text}</bdi>],
          [isOn ? 'Began' : 'Begins', <Time atMs={startsAtMs} />],
          ['Expected end', expectedEndMs === null ? 'not given' : <Time atMs={expectedEndMs} />],
          ['Admits', `${count(staffPlayers, 'player')} of the staff`],
        ]}
      />
      {expectedEndMs !== null && expectedEndMs < Date.now() && (
        <Note tone="warn">The expected end has passed. The world stays closed until an operator opens it.</Note>
      )}
    </Card>
  );
}

function Announcement({ announcement }: DoorState): JSX.Element {
  const actions = may('moderation.announce') && (
    <>
      <ActionButton {...announcing(announcement)} />
      {announcement !== null && (
        <ActionButton {...ending('endAnnouncement', 'Take down', 'It disappears for all players at once.')} />
      )}
    </>
  );
  return (
    <Card title="Announcement" actions={actions}>
      {announcement === null ? (
        <p class="soft">Players see no announcement.</p>
      ) : (
        <Facts
          rows={[
            ['Players read', <bdi>{announcement.text}</bdi>],
            ['Until', announcement.untilMs === null ? 'somebody takes it down' : <Time atMs={announcement.untilMs} />],
          ]}
        />
      )}
    </Card>
  );
}

function Version(state: DoorState): JSX.Element {
  const { lowestVersion, seenVersions } = state;
  const actions = may('moderation.requireVersion') && (
    <>
      <ActionButton {...requiringVersion(state)} />
      {lowestVersion !== null && (
        <ActionButton {...ending('allowAllVersions', 'Allow all', 'Old games that are open return within a minute.')} />
      )}
    </>
  );
  return (
    <Card title="Lowest version" actions={actions}>
      <Facts
        rows={[
          ['Games need', lowestVersion === null ? 'no particular version' : `${lowestVersion} or later`],
          ['Seen lately', seenVersions.join(', ') || 'no game has sent a version'],
        ]}
      />
    </Card>
  );
}
