package dev.redismaintenance.operator.resource;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import dev.redismaintenance.api.NodeMaintenanceSpec;
import org.junit.jupiter.api.Test;

class ChildrenTest {
    @Test
    void a_stored_reason_with_control_characters_is_handed_on_as_the_api_server_accepts_it() {
        NodeMaintenanceSpec owner = new NodeMaintenanceSpec();
        assertNull(Children.spec(owner, "cache-0").getReason());
        owner.setReason("new\nkernel\033[2J");
        assertEquals("new kernel [2J", Children.spec(owner, "cache-0").getReason());
    }
}
