// The part of the session that follows a gateway to the player's realm, and chooses one for a new player.
using System;
using System.Collections.Generic;

namespace BlueMarble
{
    internal sealed partial class Session
    {
        private const string SentOnPush = "sent-on";
        private const string RealmPush = "realm";

        private readonly List<Func<bool>> _repeated = new List<Func<bool>>();

        /// <summary>The realm that has last let the player in.</summary>
        public string Realm { get; private set; }

        public Uri Gateway => _dialer.Gateway;

        /// <summary>Runs `step` now and in each pump. It must return true once the session is closed.</summary>
        public void RepeatUntilTrue(Func<bool> step)
        {
            if (!step()) _repeated.Add(step);
        }

        /// <summary>`then` gets the realms of a list that `gateway` has sent.</summary>
        public void AddPings(JsonValue list, Uri gateway, Action<JsonValue> then)
        {
            var pings = new RealmPings(list, gateway, Open, NowMs);
            RepeatUntilTrue(() =>
            {
                bool isOver = pings.Pump(NowMs, State == ClientState.Closed);
                if (isOver) then(pings.Realms());
                return isOver;
            });
        }

        private void RepeatSteps() => _repeated.RemoveAll(step => step());

        // The session is open, but this connection won't serve it. The log-in goes on as a resume.
        private void SentOn(JsonValue list)
        {
            var loggedIn = new LoggedIn(list["loggedIn"]);
            if (!loggedIn.IsComplete) throw new FormatException("A gateway sent a log-in without its session.");
            Login login = _login;
            Uri dialled = Gateway;
            if (login == null) return;
            if (loggedIn.Token != LoggedIn?.Token) _book.ForgetNumbers();
            Accept(login.Proof, loggedIn);
            login.SentOn(Proof.ByToken(loggedIn.Token, _atOne), NowMs);
            DropLink();
            _dialer.Lead(NamedGateways.Usable(list, dialled));
            if (list["realms"].Items.Count == 0) return;
            _dialer.Hurry(double.PositiveInfinity);
            AddPings(list, dialled, realms =>
            {
                login.Realm = RealmPings.Nearest(realms);
                _dialer.Hurry(NowMs);
            });
        }
    }
}
