// Decides which of the gateways that a world names the client may dial.
//
// `Dialer` calls it. The client will send its token there, so a named address must be as safe as the one in use.
using System;
using System.Collections.Generic;

namespace BlueMarble
{
    internal static class NamedGateways
    {
        public const string Push = "gateways";

        /// <summary>The usable addresses, in the world's order. `dialled` is the gateway that has sent the list.</summary>
        public static List<Uri> Usable(JsonValue list, Uri dialled)
        {
            Uri here = Read(list["here"].AsString);
            // Behind a proxy or a tunnel, the world's 127.0.0.1 may be another machine than the client's.
            bool isDirect = here != null && here.Port == dialled.Port && dialled.IsLoopback;
            var usable = new List<Uri>();
            foreach (JsonValue other in list["others"].Items)
            {
                Uri gateway = Read(other.AsString);
                if (gateway == null || (dialled.Scheme == "wss" && gateway.Scheme != "wss")) continue;
                if (isDirect || !gateway.IsLoopback) usable.AddRange(Gateways.ToDial(other.AsString));
            }
            return usable;
        }

        private static Uri Read(string address)
        {
            bool isAddress = Uri.TryCreate(address, UriKind.Absolute, out Uri uri) && uri.Host != "" && (uri.Scheme == "ws" || uri.Scheme == "wss");
            return isAddress ? Gateways.Parse(address) : null;
        }
    }
}
