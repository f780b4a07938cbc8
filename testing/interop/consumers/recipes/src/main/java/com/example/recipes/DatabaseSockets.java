package com.example.recipes;

import io.dunlin.overlay.ForwardingSocketFactory;
import io.dunlin.overlay.Overlay;

public final class DatabaseSockets extends ForwardingSocketFactory {
    static volatile Overlay overlay;

    public DatabaseSockets() {
        super(overlay.socketFactory());
    }
}
