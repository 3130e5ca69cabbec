// A world whose players log in by e-mail. `one-character-world.ts` is the same without that option.
import { smtpMailer, world } from 'bluemarble';

const email = smtpMailer({ from: 'Test <accounts@example.com>' });

export default world({}, { stock: [], email, newPlayers: { gold: 10 } });
